package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import java.util.List;

/// The settings of the section, for validation and documentation.
final class SectionSettings {

    static final List<StoreSetting> DESCRIBED =
            List.of(
                    StoreSetting.of(
                                    "namespace",
                                    Kind.TEXT,
                                    "Kubernetes namespace of the pods and of the cluster's objects.")
                            .or("default"),
                    StoreSetting.of(
                                    "labels",
                                    Kind.MAPPING,
                                    "Labels that select the cluster's pods, for example {application: tamada}. They are also set on the objects that Tamada creates.")
                            .asRequired(),
                    StoreSetting.of(
                                    "scope_label",
                                    Kind.TEXT,
                                    "Name of the label that contains the scope, on pods and objects.")
                            .or("cluster-name"),
                    StoreSetting.of(
                                    "use_endpoints",
                                    Kind.FLAG,
                                    "Whether to store the cluster state in Endpoints objects instead of ConfigMaps. A Service named after the scope then routes to the primary.")
                            .or("false"),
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
                    StoreSetting.of(
                                    "role_label",
                                    Kind.TEXT,
                                    "Name of the pod label that contains the member's role.")
                            .or("role"),
                    StoreSetting.of(
                                    "leader_label_value",
                                    Kind.TEXT,
                                    "Value of the role label on the primary.")
                            .or("primary"),
                    StoreSetting.of(
                                    "follower_label_value",
                                    Kind.TEXT,
                                    "Value of the role label on a replica.")
                            .or("replica"),
                    StoreSetting.of(
                                    "standby_leader_label_value",
                                    Kind.TEXT,
                                    "Value of the role label on the leader of a standby cluster.")
                            .or("primary"),
                    StoreSetting.of(
                            "tmp_role_label",
                            Kind.TEXT,
                            "Name of a temporary second label with the default role names, for migrating Services to another label or value."),
                    StoreSetting.of(
                            "bootstrap_labels",
                            Kind.MAPPING,
                            "Labels that the pod has only while it bootstraps the cluster or creates a replica."),
                    StoreSetting.of(
                                    "bypass_api_service",
                                    Kind.FLAG,
                                    "Whether to connect to the API servers directly instead of through the kubernetes Service.")
                            .or("false"),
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
