import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import type { ClusterFacts } from "../../../../maintenance/checks/facts/clusterFacts";
import { QUIET_SERVICES, sampleSnapshotCheck } from "../../../fakes/sampleFacts";
import { CLEAN_PACKAGES } from "../../../fakes/sampleReleases";
import { days, kubeconfig, readiness, api, kubernetes, type Case } from "./changes";

/** Sets the snapshot check of one control plane, or of all. */
const snapshotChecks =
    (change: Parameters<typeof sampleSnapshotCheck>[0], hosts = ["cp1", "cp2", "cp3"]) =>
    ({ snapshots }: ClusterFacts) => ({
        snapshots: {
            ...snapshots,
            ...Object.fromEntries(hosts.map((host) => [host, querySucceeded(sampleSnapshotCheck(change))])),
        },
    });

/** Gives w1 a packet filter, and the cluster these NetworkPolicies, with or without the DaemonSet that enforces them. */
const filtering =
    (w1, policies: string[] = [], agents = [{ namespace: "kube-system", name: "kube-network-policies" }]) =>
    (facts: ClusterFacts) => ({
        packetFilters: { w1: querySucceeded(w1) },
        networkPolicies: querySucceeded(policies),
        ...kubernetes(({ daemonSets }) => ({
            daemonSets: [...daemonSets, ...agents.map((each) => ({ ...each, desired: 6, ready: 6 }))],
        }))(facts),
    });

/** One failing case for each finding. */
export const hostCases: readonly Case[] = [
    {
        check: "safeguards",
        when: "a kernel cannot enforce a NetworkPolicy",
        change: filtering({ lacksQueue: true }, ["shop/deny-all"]),
        severity: "problem",
        expected: /^w1: the kernel lacks nft_queue, so the NetworkPolicies shop\/deny-all are not enforced there; /,
    },
    {
        check: "safeguards",
        when: "a kernel could enforce no NetworkPolicy",
        change: filtering({ lacksQueue: true }),
        severity: "warning",
        expected: /^w1: the kernel lacks nft_queue, so no NetworkPolicy would be enforced there; /,
    },
    {
        check: "safeguards",
        when: "nothing enforces a NetworkPolicy",
        change: filtering({}, ["shop/deny-all"], []),
        severity: "warning",
        expected: /^NetworkPolicies: nothing enforces shop\/deny-all; set `security.networkPolicy: true`/,
    },
    {
        check: "safeguards",
        when: "the firewall is not loaded",
        change: filtering({ lacksFirewall: true }),
        severity: "problem",
        expected: /^w1: the firewall's rules are not loaded, /,
    },
    {
        check: "snapshots",
        when: "the last snapshot failed",
        change: snapshotChecks({ failure: "offsite did not take the snapshot: status code: 403" }, ["cp2"]),
        severity: "problem",
        expected: /^cp2: its last snapshot failed: offsite did not take the snapshot: status code: 403; /,
    },
    {
        check: "snapshots",
        when: "a store's newest snapshot is overdue",
        change: snapshotChecks({ newest: { offsite: days(-0.2) } }),
        severity: "problem",
        expected:
            /^offsite: its newest snapshot is 5 h old; expected a snapshot from the last 2 h; run `quorate snapshot create`/,
    },
    {
        check: "snapshots",
        when: "a store has no snapshot",
        change: snapshotChecks({ newest: { offsite: null } }),
        severity: "problem",
        expected: /^offsite: it has no snapshot; /,
    },
    {
        check: "snapshots",
        when: "a control plane has stopped checking for snapshots",
        change: snapshotChecks({ lookedAt: days(-0.1) }, ["cp3"]),
        severity: "problem",
        expected:
            /^cp3: its snapshot timer last ran 2 h ago; expected a check every 5 minutes .*systemctl status quorate-snapshot\.timer/,
    },
    {
        check: "snapshots",
        when: "a control plane has never checked for snapshots",
        change: ({ snapshots }) => ({ snapshots: { ...snapshots, cp3: querySucceeded(undefined) } }),
        severity: "problem",
        expected: /^cp3: its snapshot timer has not run yet; /,
    },
    {
        check: "snapshots",
        when: "a control plane does not report its snapshot status",
        change: ({ snapshots }) => ({ snapshots: { ...snapshots, cp1: queryFailed("exit status 1") } }),
        severity: "warning",
        expected: /^cp1: its snapshot status cannot be read \(exit status 1\)/,
    },
    {
        check: "hosts-reachable",
        when: "a host is unreachable over SSH",
        change: ({ units }) => ({
            units: { ...units, w2: queryFailed("w2: cannot connect to SSH at 10.89.0.32:22: timed out") },
        }),
        severity: "problem",
        expected: /^w2: cannot connect to SSH at 10\.89\.0\.32:22: timed out; expected SSH as root/,
    },
    {
        check: "host-services",
        when: "kubelet is stopped",
        change: ({ units }) => ({
            units: { ...units, cp2: querySucceeded({ containerd: "active", kubelet: "inactive" }) },
        }),
        severity: "problem",
        expected: /^cp2: kubelet is inactive; expected kubelet active; read `journalctl -u kubelet`/,
    },
    {
        check: "hostnames",
        when: "clones have kept their template's hostname",
        change: ({ hostnames }) => ({
            hostnames: { ...hostnames, cp1: querySucceeded(["cp1", "debian"]), w2: querySucceeded(["debian"]) },
        }),
        severity: "warning",
        expected: /^cp1(,| and) w2: they use the same hostname, debian.*`hostnamectl set-hostname NAME`/,
    },
    {
        check: "manifest-copies",
        when: "a backup is next to a manifest",
        change: () => ({
            controlPlaneServices: {
                cp2: querySucceeded({ ...QUIET_SERVICES, manifestCopies: ["/etc/kubernetes/manifests/etcd.bak"] }),
            },
        }),
        severity: "warning",
        expected: /^cp2: \/etc\/kubernetes\/manifests\/etcd\.bak defines a static pod.*move the file out of/,
    },
    {
        check: "etcd-watchdog",
        when: "a watchdog is stopped",
        change: () => ({
            controlPlaneServices: {
                cp1: querySucceeded({ ...QUIET_SERVICES, watchdog: "active" }),
                cp2: querySucceeded({ ...QUIET_SERVICES, watchdog: "inactive" }),
            },
        }),
        severity: "warning",
        expected: /^cp2: quorate-etcd-watchdog is inactive.*`systemctl start quorate-etcd-watchdog`/,
    },
    {
        check: "kubelet-settings",
        when: "some kubelet settings are staged",
        change: () => ({ stagedKubeletFields: { w1: querySucceeded(["maxPods", "systemReserved"]) } }),
        severity: "warning",
        expected: /^w1: kubelet settings are staged: maxPods and systemReserved; .*`quorate upgrade`/,
    },
    {
        check: "deleted-libraries",
        when: "services still map a deleted library",
        change: () => ({ packages: { lb1: querySucceeded({ ...CLEAN_PACKAGES, staleServices: ["haproxy", "ssh"] }) } }),
        severity: "warning",
        expected: /^lb1: a deleted library is still mapped by haproxy and ssh; .*`quorate reboot --only-required`/,
    },
    {
        check: "automatic-reboots",
        when: "a reboot is scheduled",
        change() {
            const automaticReboots = [{ kind: "scheduled", action: "reboot", at: new Date("2027-01-05T02:00Z") }];
            return { packages: { cp2: querySucceeded({ ...CLEAN_PACKAGES, automaticReboots }) } };
        },
        severity: "warning",
        expected: /^cp2: a reboot is scheduled for 2027-01-05 02:00 UTC; .*`shutdown -c`/,
    },
    {
        check: "package-installation",
        when: "a package installation is unfinished",
        change: () => ({ packages: { w1: querySucceeded({ ...CLEAN_PACKAGES, unconfigured: ["editor"] }) } }),
        severity: "warning",
        expected: /^w1: the installation of editor is unfinished; .*dpkg --configure -a/,
    },
    {
        check: "package-installation",
        when: "a kernel has no initramfs",
        change: () => ({
            packages: { w1: querySucceeded({ ...CLEAN_PACKAGES, bootFaults: ["kernel 6 has no initramfs"] }) },
        }),
        severity: "warning",
        expected: /^w1: its next boot may fail: kernel 6 has no initramfs; /,
    },
    {
        check: "certificates",
        when: "a certificate expires within 30 days",
        change: ({ certificates }) => ({
            certificates: {
                ...certificates,
                cp1: querySucceeded([{ path: "/etc/kubernetes/admin.conf", notAfter: days(29.5), serial: "01" }]),
            },
        }),
        severity: "warning",
        expected: /^cp1: \/etc\/kubernetes\/admin\.conf expires in 29 days, on 2026-12-21; expected at least 30 days/,
    },
    {
        check: "certificates",
        when: "a CA expires within a year, once for all hosts that have it",
        change: ({ certificates }) => {
            const files = querySucceeded([
                { path: "/etc/kubernetes/pki/ca.crt", notAfter: days(364.5), serial: "01" },
                { path: "/etc/kubernetes/pki/front-proxy-ca.crt", notAfter: days(365.5), serial: "02" },
                { path: "/etc/kubernetes/admin.conf", notAfter: days(31), serial: "03" },
            ]);
            return { certificates: { ...certificates, cp1: files, w1: files } };
        },
        severity: "warning",
        expected:
            /^cp1, w1: \/etc\/kubernetes\/pki\/ca\.crt expires in 364 days, on 2027-11-21; expected at least 365 days(?!.*expires in)/s,
    },
    {
        check: "certificates",
        when: "a certificate has expired",
        change: ({ certificates }) => ({
            certificates: {
                ...certificates,
                w1: querySucceeded([
                    { path: "/var/lib/kubelet/pki/kubelet-client-current.pem", notAfter: days(-1), serial: "01" },
                ]),
            },
        }),
        severity: "problem",
        expected: /^w1: .*kubelet-client-current\.pem expired on 2026-11-20; .*certificates: expired on w1/,
    },
    {
        check: "certificates",
        when: "the certificate that an API server presents expires soon",
        change: api(({ direct }) => ({
            direct: { ...direct, cp2: querySucceeded({ ...readiness, certificateNotAfter: days(7.1) }) },
        })),
        severity: "warning",
        expected: /^cp2: https:\/\/10\.89\.0\.22:6443 expires in 7 days/,
    },
    {
        check: "certificates",
        when: "a certificate expires within a week",
        change: ({ certificates }) => ({
            certificates: {
                ...certificates,
                cp1: querySucceeded([{ path: "/etc/kubernetes/pki/apiserver.crt", notAfter: days(6.9), serial: "01" }]),
            },
        }),
        severity: "problem",
        expected:
            /^cp1: \/etc\/kubernetes\/pki\/apiserver\.crt expires in 6 days, .*run `quorate certs renew --within 30d`/,
    },
    {
        check: "certificates",
        when: "the operator's kubeconfig expires soon, which does not affect the cluster",
        change: kubeconfig(2.5),
        severity: "warning",
        expected: /^\(kubeconfig\): client certificate expires in 2 days, on 2026-11-24; .*`pulumi up`/,
    },
    {
        check: "certificates",
        when: "the operator's kubeconfig has expired",
        change: kubeconfig(-1),
        severity: "problem",
        expected: /^\(kubeconfig\): client certificate expired on 2026-11-20; /,
    },
    {
        check: "certificates",
        when: "certificates cannot be read",
        change: ({ certificates }) => ({ certificates: { ...certificates, cp1: queryFailed("openssl: not found") } }),
        severity: "warning",
        expected: /^cp1: its certificates could not be read \(openssl: not found\)/,
    },
];
