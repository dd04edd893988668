/**
 * A file on each load balancer. Whenever it changes, keepalived adds 50 times the number in it to the host's VRRP
 * priority. `quorate` writes -1 to move the virtual IP (VIP) away from the host, and 1 to move it there. A reboot
 * clears the file.
 */
export const PREFERENCE_FILE = "/run/quorate-vrrp.preference";
