package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.integrations.HttpDouble.Request;
import io.tamada.harness.Shell;
import io.tamada.harness.Shell.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/// Tests the callback that tags an instance and its volumes, against fakes of the AWS APIs.
@EnabledIf(
        value = "io.tamada.dist.integrations.Integrations#hasCurl",
        disabledReason = "curl is not installed")
class AwsCallbackTest {

    private static final String VOLUMES =
            "<volumeSet><item><volumeId>vol-1</volumeId><attachmentSet><item><volumeId>vol-1</volumeId></item>"
                    + "</attachmentSet></item><item><volumeId>vol-2</volumeId></item></volumeSet>";

    private HttpDouble metadata;
    private HttpDouble ec2;

    @BeforeEach
    void start() throws IOException {
        metadata = new HttpDouble(AwsCallbackTest::metadata);
        ec2 =
                new HttpDouble(
                        request -> request.body().contains("DescribeVolumes") ? VOLUMES : "ok");
    }

    @AfterEach
    void stop() {
        metadata.close();
        ec2.close();
    }

    private static @Nullable String metadata(Request request) {
        return switch (request.path()) {
            case "/latest/api/token" -> request.method().equals("PUT") ? "session" : null;
            case "/latest/dynamic/instance-identity/document" ->
                    "{\n  \"instanceId\" : \"i-7\",\n  \"region\" : \"eu-central-1\"\n}";
            case "/latest/meta-data/iam/security-credentials/" -> "profile";
            case "/latest/meta-data/iam/security-credentials/profile" ->
                    "{\n  \"AccessKeyId\" : \"AK\",\n  \"SecretAccessKey\" : \"a/s+k\",\n  \"Token\" : \"t==\"\n}";
            default -> null;
        };
    }

    private Result call(String... arguments) throws IOException, InterruptedException {
        return Integrations.script(
                Map.of(
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                        metadata.url(),
                        "AWS_ENDPOINT_URL_EC2",
                        ec2.url()),
                "tamada-aws",
                arguments);
    }

    @Test
    void tags_the_instance_and_its_volumes_with_signed_calls() throws Exception {
        Result ended = call("on_role_change", "primary", "my cluster");

        assertThat(ended).isEqualTo(new Result(0, "", ""));
        assertThat(ec2.requests())
                .allSatisfy(request ->
                        assertThat(request.authorization())
                                .startsWith("AWS4-HMAC-SHA256 Credential=AK/")
                                .contains("/eu-central-1/ec2/aws4_request"));
        List<List<String>> forms = ec2.requests().stream().map(HttpDouble::form).toList();
        assertThat(forms.getFirst())
                .contains(
                        "Action=CreateTags",
                        "ResourceId.1=i-7",
                        "Tag.1.Key=Role",
                        "Tag.1.Value=primary");
        assertThat(forms.get(1)).contains("Action=DescribeVolumes", "Filter.1.Value.1=i-7");
        assertThat(forms.subList(2, forms.size()))
                .hasSize(2)
                .allSatisfy(form ->
                        assertThat(form)
                                .contains("Tag.1.Value=primary", "Tag.2.Value=spilo_my cluster"))
                .anySatisfy(form -> assertThat(form).contains("ResourceId.1=vol-1"))
                .anySatisfy(form -> assertThat(form).contains("ResourceId.1=vol-2"));
    }

    @Test
    void a_member_that_stopped_has_no_role() throws Exception {
        call("--role-tag", "pg", "on_stop", "primary", "demo");

        assertThat(HttpDouble.form(ec2.requests().getFirst()))
                .contains("Tag.1.Key=pg", "Tag.1.Value=stopped");
    }

    @Test
    void outside_of_amazon_nothing_is_tagged_and_nothing_fails() throws Exception {
        metadata.close();

        Result ended = call("on_start", "replica", "demo");

        assertThat(ended.code()).isZero();
        assertThat(ended.both()).contains("cannot read the instance metadata");
        assertThat(ec2.requests()).isEmpty();
    }

    @Test
    void invalid_arguments_print_the_usage() throws Exception {
        Result ended = call("on_reload", "replica", "demo");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.both()).startsWith("Usage: tamada-aws");
    }

    @Tag("full")
    @Test
    void moto_accepts_the_signed_calls_of_the_documented_policy() throws Exception {
        Result signed = onMoto("");
        assertThat(signed.out().lines())
                .as(signed.both())
                .containsExactlyInAnyOrder(
                        "instance Role=primary",
                        "volume Role=primary",
                        "volume Name=spilo_my cluster",
                        "volume Instance=OWN");

        Result forged = onMoto("wrong");
        assertThat(forged.out()).isEmpty();
        assertThat(forged.both()).contains("failed to tag");
    }

    private static Result onMoto(String secretSuffix) throws Exception {
        return new Shell(Path.of("").toAbsolutePath(), Map.of())
                .attempt(
                        "",
                        Programs.privateNetwork(),
                        Programs.unpacked("moto", "env/bin/python"),
                        "src/test/resources/aws/on-moto.py",
                        secretSuffix,
                        Integrations.DIRECTORY.resolve("tamada-aws"),
                        "on_role_change",
                        "primary",
                        "my cluster");
    }
}
