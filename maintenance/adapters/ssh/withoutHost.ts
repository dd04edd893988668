import { UnreachableError, type Remote, type RemoteHost } from "./remote";

/** Wraps a Remote so that one host is never contacted, because it is permanently lost or belongs to another cluster. */
export function withoutHost(remote: Remote, excluded: RemoteHost): Remote {
    return {
        exec: (host, ...command) =>
            host.address === excluded.address
                ? Promise.reject(
                      new UnreachableError(
                          host.name,
                          "not contacted: it is permanently lost, or does not belong to this cluster",
                      ),
                  )
                : remote.exec(host, ...command),
        close: () => remote.close(),
    };
}
