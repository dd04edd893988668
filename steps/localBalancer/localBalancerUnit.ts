/** The systemd unit of the node-local load balancer. */
export const LOCAL_BALANCER_UNIT = "quorate-local-balancer";

/** Its own configuration file. The distribution's files and haproxy.service are left alone. */
export const LOCAL_BALANCER_CONFIG = `/etc/haproxy/${LOCAL_BALANCER_UNIT}.cfg`;

/** systemd creates it when the unit starts. */
const RUNTIME_DIRECTORY = `/run/${LOCAL_BALANCER_UNIT}`;

export const LOCAL_ADMIN_SOCKET = `${RUNTIME_DIRECTORY}/admin.sock`;

/**
 * Starts before kubelet, which depends on it, and always restarts. A reload validates the file first, and existing
 * connections stay with the old processes (HAProxy's management guide, 4).
 */
export const LOCAL_BALANCER_UNIT_FILE = `[Unit]
Description=quorate's load balancer for this node alone
After=network.target
Before=kubelet.service
StartLimitIntervalSec=0

[Service]
Type=notify
RuntimeDirectory=${LOCAL_BALANCER_UNIT}
ExecStart=haproxy -Ws -f ${LOCAL_BALANCER_CONFIG} -p ${RUNTIME_DIRECTORY}/pid
ExecReload=haproxy -c -q -f ${LOCAL_BALANCER_CONFIG}
ExecReload=kill -USR2 $MAINPID
KillMode=mixed
SuccessExitStatus=143
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;
