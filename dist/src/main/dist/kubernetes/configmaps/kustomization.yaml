# The same cluster with its state in ConfigMaps, for when Endpoints cannot be written or are not mirrored:
# kubectl apply -k configmaps
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base]
patches: [{path: changes.yaml}]
