import { profileOf } from "../../steps/hostProfile";
import {
    KUBECONFIG,
    LAST_DAYS,
    renewerOf,
    USER_CERTIFICATE,
    WARN_DAYS,
    warnDays,
    type Renewer,
} from "../ports/certificates";
import { isApiUp, memberHosts, type Observation } from "./facts/clusterFacts";
import { certificateHolders, certificatesOf, expiredHosts } from "./facts/certificateExpiry";
import { joinWithAnd, mergeSubjects, problem, warning, type Check, type Finding } from "../base/check";

const NEW_KUBECONFIG = "get a new kubeconfig, such as /etc/kubernetes/admin.conf of a renewed control plane";

const NEXT: Readonly<Record<Renewer, string>> = {
    kubelet:
        "check why the kubelet does not rotate it (`journalctl -u kubelet` on the host), or run `quorate certs renew`",
    "quorate certs renew": "run `quorate certs renew --within 30d`",
    "pulumi up": "run `pulumi up`, which fetches a new certificate, then use the stack's output `kubeconfig`",
    unmanaged: "quorate does not renew this file: renew it with the tool that issued it",
    "not renewable": "the cluster stops working when a CA expires: before that, replace it with `quorate rotate`",
};

/**
 * No certificate expires soon: files on the hosts, certificates in kubeconfigs, those that the API servers present, and
 * the operator's own.
 */
export const certificates: Check<Observation> = {
    name: "certificates",
    title: `every certificate is good for ${WARN_DAYS} days, and every CA for a year`,

    findings: (observation) => [
        ...observation.inventory.hosts.flatMap(({ name }) => unread(observation, name)),
        ...expiring(observation),
    ],
};

/** No server is down because of an expired certificate. One finding for all hosts, with the command that renews them. */
export const expiredCertificates: Check<Observation> = {
    name: "expired-certificates",
    title: "no certificate that a server needs has expired",

    findings(view) {
        const hosts = expiredHosts(view);
        const { hosts: members } = memberHosts(view);
        const hasServer = hosts.some((host) => members.includes(host) || host in view.facts.apiServers.direct);
        // While the API is down, only the certificates of API servers and etcd members can be renewed.
        if (hosts.length === 0 || !(hasServer || isApiUp(view.facts))) return [];
        // While the API is up, a renewal is a rolling update, whose gates need every host to be reachable.
        const wait = Object.values(view.facts.units).every(({ answered }) => answered)
            ? ""
            : "once every host is reachable, ";
        const next = isApiUp(view.facts)
            ? `${wait}run \`quorate certs renew --host ${hosts.join(",")}\``
            : "run `quorate certs renew`";
        const found = `expired on ${joinWithAnd(hosts)}`;
        return [problem({ subject: "certificates", found, expected: "valid certificates", next })];
    },
};

function unread({ facts }: Observation, host: string): Finding[] {
    const answer = facts.certificates[host];
    if (answer === undefined || answer.answered) return [];
    return [
        warning({
            subject: host,
            found: `its certificates could not be read (${answer.why})`,
            expected: "their expiry dates",
            next: "raise --timeout for a slow host, or inspect its files in /etc/kubernetes and /var/lib/kubelet/pki",
        }),
    ];
}

/** Every node has a copy of the cluster's CA, so a CA is reported once for all its hosts. */
function expiring(observation: Observation): Finding[] {
    const findings = certificateHolders(observation).flatMap((name) => expiringSoon(observation, name));
    const isOfCa = ({ next }: Finding) => next === NEXT["not renewable"];
    return [...mergeSubjects(findings.filter(isOfCa)), ...findings.filter((finding) => !isOfCa(finding))];
}

function expiringSoon(observation: Observation, host: string): Finding[] {
    // On a stock kubeadm node, kubelet's self-signed certificate expires after a year, and no client verifies it.
    const { keepsServingCertificate } = profileOf(observation.inventory.hosts.find(({ name }) => name === host));
    const isUnverified = (path: string) => keepsServingCertificate && path.endsWith("/kubelet.crt");
    return certificatesOf(observation, host)
        .filter(({ path, daysLeft }) => daysLeft < warnDays(path) && !isUnverified(path))
        .map(({ path, daysLeft, notAfter, isUnmanaged }) => {
            const expired = notAfter.getTime() <= observation.facts.observedAt.getTime();
            const day = notAfter.toISOString().slice(0, 10);
            // The operator's own certificate does not affect the cluster, so it is a problem only once it has expired.
            const isProblem = host === KUBECONFIG ? expired : daysLeft < LAST_DAYS;
            return (isProblem ? problem : warning)({
                subject: host,
                found: expired ? `${path} expired on ${day}` : `${path} expires in ${daysLeft} days, on ${day}`,
                expected: `at least ${warnDays(path)} days`,
                next: path === USER_CERTIFICATE ? NEW_KUBECONFIG : NEXT[renewerOf(path, isUnmanaged)],
            });
        });
}
