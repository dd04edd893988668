import type { HostConfig } from "../../model/clusterConfig";
import { ensureDebianFiles } from "../artifacts/debian";
import { upload } from "../hosts/upload";
import type { Progress } from "../progress";
import { nodeName, onHost, putFile } from "./hostShell";
import type { Part } from "./part";

const DIRECTORY = "/etc/ssl/etcd/ssl";
const CA = `${DIRECTORY}/ca.pem`;

const BINARIES = ["etcd", "etcdctl", "etcdutl"];

const UNIT = `[Unit]
After=network.target

[Service]
Type=notify
EnvironmentFile=/etc/etcd.env
ExecStart=/usr/local/bin/etcd
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target`;

/** etcd as Kubespray runs it, on the hosts with these names. @param source of the binaries; Debian has etcd 3.5 */
export function etcdUnits(names: readonly string[], source: "bundle" | "debian"): Part {
    const download = async (progress: Progress) =>
        source === "debian" ? ensureDebianFiles("etcd-debian", ["etcd-server", "etcd-client"], progress) : undefined;
    return {
        download,
        async beforeInit({ config, bundle, progress }) {
            const members = config.hosts.filter(({ name }) => names.includes(name));
            const debian = await download(progress);
            const install = (host: HostConfig, binary: string) =>
                debian === undefined
                    ? onHost(host, `ln -s ${bundle}/bin/${binary} /usr/local/bin/`)
                    : upload(
                          host,
                          `${debian}/usr/bin/${binary}`,
                          `cd /usr/local/bin && cat >${binary} && chmod +x ${binary}`,
                      );
            await Promise.all(members.flatMap((host) => BINARIES.map((binary) => install(host, binary))));
            await startEtcdUnits(members);
            return { cluster: { etcd: { external: etcdClient(members) } } };
        },
    };
}

/** A certificate and its key, as Kubespray names them. */
function pair(kind: "member" | "admin" | "node", host: Pick<HostConfig, "name">) {
    const base = `${DIRECTORY}/${kind}-${nodeName(host)}`;
    return { cert: `${base}.pem`, key: `${base}-key.pem` };
}

/** How API servers reach the members. All use the first host's certificate. */
function etcdClient(members: readonly HostConfig[]): object {
    const { cert: certFile, key: keyFile } = pair("node", members[0] ?? { name: "" });
    return { endpoints: members.map(({ address }) => `https://${address}:2379`), caFile: CA, certFile, keyFile };
}

/** Runs etcd as a systemd unit on each host, with Kubespray's paths, and returns once it has a quorum. */
async function startEtcdUnits(members: readonly HostConfig[]): Promise<void> {
    const [first] = members;
    if (first === undefined) return;
    const archive = await onHost(first, `${certificatesScript(members)}\ntar -C ${DIRECTORY} -cz . | base64 -w0`);
    const script = (host: HostConfig) =>
        [
            `mkdir -p ${DIRECTORY}; echo ${archive} | base64 -d | tar -C ${DIRECTORY} -xz`,
            "install -d -m 0700 /var/lib/etcd",
            putFile("/etc/etcd.env", renderEtcdEnvironment(members, host), "0640"),
            putFile("/etc/systemd/system/etcd.service", UNIT),
            "systemctl daemon-reload",
            "systemctl enable --now etcd",
        ].join("\n");
    await Promise.all(members.map((host) => onHost(host, script(host))));
}

/** Creates the CA and every host's certificates. */
export function certificatesScript(members: readonly HostConfig[]): string {
    const create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650";
    const names = ["127.0.0.1", ...members.map(({ address }) => address)].map((address) => `IP:${address}`).join(",");
    const extensions = `-addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=${names}`;
    const sign = (kind: "member" | "admin" | "node", host: HostConfig) => {
        const { cert, key } = pair(kind, host);
        return `${create} -subj /CN=etcd-${kind}-${host.name} -CA ${CA} -CAkey ${DIRECTORY}/ca-key.pem ${extensions} -keyout ${key} -out ${cert}`;
    };
    return [
        `mkdir -p ${DIRECTORY}`,
        `${create} -subj /CN=etcd-ca -keyout ${DIRECTORY}/ca-key.pem -out ${CA}`,
        ...members.flatMap((host) => [sign("member", host), sign("admin", host), sign("node", host)]),
    ].join("\n");
}

function renderEtcdEnvironment(members: readonly HostConfig[], host: HostConfig): string {
    const name = (member: HostConfig) => `etcd${members.indexOf(member) + 1}`;
    const peer = ({ address }: HostConfig) => `https://${address}:2380`;
    const [member, admin] = [pair("member", host), pair("admin", host)];
    const tls = (prefix: string) => `${prefix}_TRUSTED_CA_FILE=${CA}
${prefix}_CERT_FILE=${member.cert}
${prefix}_KEY_FILE=${member.key}
${prefix}_CLIENT_CERT_AUTH=true`;
    return `ETCD_NAME=${name(host)}
ETCD_DATA_DIR=/var/lib/etcd
ETCD_LISTEN_CLIENT_URLS=https://${host.address}:2379,https://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=https://${host.address}:2379
ETCD_LISTEN_PEER_URLS=${peer(host)}
ETCD_INITIAL_ADVERTISE_PEER_URLS=${peer(host)}
ETCD_INITIAL_CLUSTER=${members.map((each) => `${name(each)}=${peer(each)}`).join(",")}
ETCD_INITIAL_CLUSTER_STATE=new
ETCD_HEARTBEAT_INTERVAL=250
ETCD_ELECTION_TIMEOUT=5000
${tls("ETCD")}
${tls("ETCD_PEER")}
ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
ETCDCTL_CACERT=${CA}
ETCDCTL_CERT=${admin.cert}
ETCDCTL_KEY=${admin.key}`;
}
