package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import java.util.List;

/// The settings of the section, for validation and documentation.
final class SectionSettings {

    static final StoreSetting NAMESPACE =
            StoreSetting.of(
                            "namespace",
                            Kind.TEXT,
                            "Kubernetes namespace of the pods and of the cluster's objects. A top-level `namespace` without a slash overrides it.")
                    .or("default");

    static final StoreSetting SCOPE_LABEL =
            StoreSetting.of(
                            "scope_label",
                            Kind.TEXT,
                            "Name of the label that contains the scope, on pods and objects.")
                    .or("cluster-name");

    static final StoreSetting USE_ENDPOINTS =
            StoreSetting.of(
                            "use_endpoints",
                            Kind.FLAG,
                            "Whether to store the cluster state in Endpoints objects instead of ConfigMaps. A Service named after the scope then routes to the primary.")
                    .or("false");

    static final StoreSetting ROLE_LABEL =
            StoreSetting.of(
                            "role_label",
                            Kind.TEXT,
                            "Name of the pod label that contains the member's role.")
                    .or("role");

    static final StoreSetting LEADER_LABEL_VALUE =
            StoreSetting.of(
                            "leader_label_value",
                            Kind.TEXT,
                            "Value of the role label on the primary.")
                    .or("primary");

    static final StoreSetting FOLLOWER_LABEL_VALUE =
            StoreSetting.of(
                            "follower_label_value",
                            Kind.TEXT,
                            "Value of the role label on a replica.")
                    .or("replica");

    static final StoreSetting STANDBY_LEADER_LABEL_VALUE =
            StoreSetting.of(
                            "standby_leader_label_value",
                            Kind.TEXT,
                            "Value of the role label on the leader of a standby cluster.")
                    .or("primary");

    static final StoreSetting BYPASS_API_SERVICE =
            StoreSetting.of(
                            "bypass_api_service",
                            Kind.FLAG,
                            "Whether to connect to the API servers directly instead of through the kubernetes Service.")
                    .or("false");

    static final List<StoreSetting> DESCRIBED =
            List.of(
                    NAMESPACE,
                    StoreSetting.of(
                                    "labels",
                                    Kind.MAPPING,
                                    "Labels that select the cluster's pods, for example {application: tamada}. They are also set on the objects that Tamada creates.")
                            .asRequired(),
                    SCOPE_LABEL,
                    USE_ENDPOINTS,
                    StoreSetting.of(
                            "pod_ip",
                            Kind.TEXT,
                            "IP address at which clients reach this member, with use_endpoints. Defaults to the pod's IP address."),
                    StoreSetting.of(
                            "ports",
                            Kind.LIST,
                            "Ports of the leader Endpoints object, each as {name, port}. Defaults to 5432."),
                    StoreSetting.of(
                            "port",
                            Kind.TEXT,
                            "Ignored. Accepted because Spilo-style images copy the container variable KUBERNETES_PORT here."),
                    ROLE_LABEL,
                    LEADER_LABEL_VALUE,
                    FOLLOWER_LABEL_VALUE,
                    STANDBY_LEADER_LABEL_VALUE,
                    StoreSetting.of(
                            "tmp_role_label",
                            Kind.TEXT,
                            "Name of a temporary second label with the default role names, for migrating Services to another label or value."),
                    StoreSetting.of(
                            "bootstrap_labels",
                            Kind.MAPPING,
                            "Labels that the pod has only while it bootstraps the cluster or creates a replica."),
                    BYPASS_API_SERVICE,
                    StoreSetting.of(
                            "retriable_http_codes",
                            Kind.LIST,
                            "Additional HTTP status codes after which a request is retried. 429, 500, 502, 503 and 504 are always retried."),
                    StoreSetting.of(
                            "cacert",
                            Kind.TEXT,
                            "CA certificate file for verifying the API server. Defaults to the CA of the service account or the kubeconfig."),
                    StoreSetting.of(
                            "context",
                            Kind.TEXT,
                            "The kubeconfig context to use outside a pod. Defaults to the current context."));

    private SectionSettings() {}
}
