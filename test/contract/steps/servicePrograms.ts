import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { Progress } from "../../../lab/progress";

/** The directory with Debian's services whose configuration is validated before a reboot. */
export function servicePrograms(): Promise<string> {
    return ensureDebianFiles("services", ["haproxy", "pound", "keepalived", "nginx", "openssh-server"], new Progress());
}
