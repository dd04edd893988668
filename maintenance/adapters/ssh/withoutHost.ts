import { UnreachableError, type Remote, type RemoteHost } from "./remote";

/** The same hosts, but for one that is never asked and never changed: it is gone, or somebody else's. */
export function withoutHost(remote: Remote, left: RemoteHost): Remote {
    return {
        exec: (host, ...command) =>
            host.address === left.address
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
