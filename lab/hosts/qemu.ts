import { existsSync, readFileSync } from "node:fs";
import { hostPort } from "../network/bridge";
import type { LabHost } from "../topology";
import type { HostFolders } from "./folders";

/** How QEMU runs a guest: on the machine's CPUs (`kvm`), or emulated (`tcg`), which is about 20 times slower. */
export type Accelerator = "kvm" | "tcg";

/** Emulation is fastest with one CPU and without vector extensions such as AVX. */
const processorArguments: Readonly<Record<Accelerator, readonly string[]>> = {
    kvm: ["-accel", "kvm", "-cpu", "host", "-smp", "2"],
    tcg: ["-accel", "tcg,tb-size=1024", "-cpu", "Nehalem", "-smp", "1"],
};

const memoryMib = 2048;
const kernelCommandLine = "root=/dev/vda ro console=ttyS0 mitigations=off quiet systemd.show_status=yes";

/** KVM if this machine has the device and its CPUs have hardware virtualization. */
export function machineAccelerator(): Accelerator {
    const hardware = /^flags\b.* (vmx|svm)\b/m.test(readFileSync("/proc/cpuinfo", "utf8"));
    return hardware && existsSync("/dev/kvm") ? "kvm" : "tcg";
}

/** The command that runs a virtual machine until it powers off; a reboot stays within the process. */
export function qemuCommand(host: LabHost, { vm, consoleLog }: HostFolders, accelerator: Accelerator): string[] {
    const drive = (file: string): string[] => ["-drive", `file=${file},format=raw,if=virtio,cache=unsafe`];
    return [
        ...["qemu-system-x86_64", "-name", host.name, "-nodefaults", "-no-user-config", "-display", "none"],
        ...[...processorArguments[accelerator], "-m", String(memoryMib), "-device", "virtio-rng-pci"],
        ...["-kernel", vm.kernel, "-initrd", vm.initrd, "-append", kernelCommandLine],
        ...["-chardev", `file,id=console,path=${consoleLog},append=on`, "-serial", "chardev:console"],
        ...[vm.disk, vm.swap].flatMap(drive),
        ...["-netdev", `tap,id=lab,ifname=${hostPort(host.name)},script=no,downscript=no`],
        ...["-device", `virtio-net-pci,netdev=lab,romfile=,mac=${macAddress(host)}`],
    ];
}

/** QEMU's prefix, followed by the host's IP address. */
function macAddress({ address }: LabHost): string {
    return ["52", "54", ...address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"))].join(":");
}
