import { parseArgs } from "../../../../components/workload/argsWithInputs";
import { INGRESS_READER } from "../../../../components/workload/ingressArgs";
import { STATEFUL_READER } from "../../../../components/workload/statefulArgs";
import { BACKUPS_READER } from "../../../../components/workload/veleroArgs";
import { WORKLOAD_READER } from "../../../../components/workload/workloadArgs";

export const parseWorkload = (name: string, args: unknown) => parseArgs(WORKLOAD_READER, name, args);
export const parseStatefulWorkload = (name: string, args: unknown) => parseArgs(STATEFUL_READER, name, args);
export const parseIngressProxy = (name: string, args: unknown) => parseArgs(INGRESS_READER, name, args);
export const parseBackups = (name: string, args: unknown) => parseArgs(BACKUPS_READER, name, args);
