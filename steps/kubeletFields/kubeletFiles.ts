import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { loadScript, renderSettings } from "../hostScript";
import { HARMLESS_FIELDS } from "./harmlessFields";

/** The `.conf` files here override the configuration that kubeadm wrote when the node joined (`--config-dir`). */
export const KUBELET_FOLDER = `${SETTINGS_DIRECTORY}/kubelet`;

/** fields.sh, with its settings. */
export const KUBELET_FIELDS = [
    ...renderSettings({ folder: KUBELET_FOLDER, harmless: HARMLESS_FIELDS }),
    loadScript(__dirname, "fields.sh"),
].join("\n");

/** A part of a script that prints `kubelet-field NAME` for each staged field. */
export const SHOW_STAGED_FIELDS = `${KUBELET_FIELDS}${loadScript(__dirname, "showStaged.sh")}`;
