import { Option } from "commander";

/** `--key`, the file with the secret key that decrypts a snapshot. */
export function keyOption(purpose: string): Option {
    return new Option("--key <file>", `${purpose} (default: the keys in ~/.local/share/quorate/keys)`);
}
