/** Formats bytes as `12.3 MiB`, or as `-` if the size is unknown. */
export function mebibytes(bytes: number | null): string {
    return bytes === null ? "-" : `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}
