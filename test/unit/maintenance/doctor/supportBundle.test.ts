import assert from "node:assert/strict";
import { diagnose } from "../../../../maintenance/doctor/diagnose";
import { redact } from "../../../../maintenance/base/redact";
import { supportFiles } from "../../../../maintenance/doctor/supportBundle";
import { cluster, crashedPod, probes } from "./sampleExamination";

describe("a support bundle", () => {
    it("has no environment, arguments, annotations, logs or termination messages", async () => {
        const leaky = crashedPod({ exitCode: 1, message: "hunter2" }, "web-0", { annotations: { a: "hunter2" } });
        Object.assign(leaky.spec.containers[0], { env: [{ name: "A", value: "hunter2" }], args: ["hunter2"] });
        const examined = cluster({ pods: [leaky] });
        const findings = await diagnose(examined, [], { ...probes, log: async () => ["hunter2"] });
        const files = supportFiles(examined, {}, findings);
        assert.match(files["findings.json"], /exits with code 1/);
        assert.doesNotMatch(Object.values(files).join(), /hunter2/);
    });

    for (const line of [
        "pulling https://ann:hunter2@registry.example.org/app",
        "Authorization: Bearer hunter2hunter2",
        'level=error password="a hunter2" user=ann',
        "GET /a?X-Amz-Signature=hunter2&b=1",
        "joined with abcdef.hunter2hunter2ab",
        "eyJhbGciOiJSUzI1NiJ9.hunter2hunter2.abc",
        "mount -o user=a,pass=hunter2 --password hunter2",
        "redis://u:p@hunter2@db postgres://u:a/hunter2@db",
        "client-key-data: LS0thunter2; AccountKey=hunter2; Authorization: token ghp_hunter2",
        "MHcCAQEEIhunter2hunter2hunter2hunter2hunter2hunter2hunter2oAoGCC",
        "hunter2=\n-----END PRIVATE KEY-----",
        "open shop:hunter2@tcp(db:3306)/shop jdbc:oracle:thin:shop/hunter2@db",
        "postgres://shop:123/hunter2@db",
        '{"url":"mysql:\\/\\/shop:hunter2@db","auth":"hunter2"}',
        "Server=db;Uid=shop;Pwd=hunter2; MYSQL_PWD=hunter2 STRIPE_KEY=hunter2 GET /maps?key=hunter2",
        "{password => 'hunter2'} ALTER USER shop PASSWORD 'hunter2'; curl -u shop:hunter2 db",
        "rejected ghp_hunter2hunter2hunter2 and sk-proj-hunter2hunter2hunter2",
        "POST https://hooks.slack.com/services/T0/B0/hunter2",
        "DB_PASSWORD hunter2; the token is hunter2; Authorization: Basic hunter2",
        "\u001b[36mpassword\u001b[0m=hunter2",
        '{"password":"a\\"hunter2"} password=a,hunter2',
        '{"name":"DB_PASSWORD","value":"hunter2"} {Name:API_TOKEN,Value:hunter2,ValueFrom:nil,}',
        "<password>hunter2</password>",
        "connecting to shop:hunter2@db:5432/shop dsn=postgres%3A%2F%2Fshop%3Ahunter2%40db",
        "+ mysql -uroot -phunter2 -h db",
        "+ redis-cli -h cache -a hunter2 ping",
        `>>> 'requirepass "hunter2"'`,
        "POST https://api.telegram.org/bot123456:hunter2/sendMessage",
        "Cookie: theme=dark; session=hunter2",
        "-----BEGIN EC PRIVATE KEY-----\nhunter2",
    ]) {
        it(`redacts ${JSON.stringify(line)}`, () => assert.doesNotMatch(redact(line), /hunter2/));
    }

    it("has no output of probes", () => {
        const events = [{ message: "Readiness probe failed: cannot log in with hunter2" }];
        assert.doesNotMatch(supportFiles(cluster({ events }), {}, [])["events.json"], /hunter2/);
    });

    for (const line of [
        'MountVolume.SetUp failed for volume "db-secret" : secret "db" not found',
        "failed to fetch anonymous token: unexpected status: 401 Unauthorized",
        "pulling https://registry.example.org:5000/app@sha256:0a1b",
        'FATAL: password authentication failed for user "shop"',
        "write into /etc/sudoers.d/quorate: ann ALL=(ALL) NOPASSWD: ALL",
        'pulling image "app:1.2@sha256:0a1b" for user:ann@example.org',
        "taint key=node.kubernetes.io/unreachable",
    ]) {
        it(`keeps ${JSON.stringify(line)}`, () => assert.equal(redact(line), line));
    }
});
