import { ClusterInUse } from "./clusterInUse";
import { list } from "./rebootApi";

/** Adds bare pods, Jobs without retries, Secrets and further volumes. A Job's pod finishes at its `endsAt`. */
export class ClusterWithState extends ClusterInUse {
    backoffLimit = 0;
    extra = { secrets: [], persistentvolumes: [], events: [] };

    podObject(pod) {
        const object = super.podObject(pod);
        if (pod.owner.startsWith("Pod/")) object.metadata.ownerReferences = [];
        if (this.world.now >= pod.endsAt) object.status.phase = "Succeeded";
        if (pod.owner.startsWith("ReplicaSet/")) object.metadata.ownerReferences[0].apiVersion = "apps/v1";
        object.metadata.generateName = `${pod.owner.split("/")[1]}-`;
        return object;
    }

    objects(resource) {
        const all = [...super.objects(resource), ...(this.extra[resource] ?? [])];
        for (const { metadata, spec } of ["jobs", "deployments"].includes(resource) ? all : []) {
            spec.backoffLimit = this.backoffLimit;
            Object.assign(spec.template.spec, this.pods.find(({ owner }) => owner === metadata.uid).spec);
        }
        return all;
    }

    recreate(pod) {
        if (pod.owner.startsWith("Pod/")) this.pods.splice(this.pods.indexOf(pod), 1);
        else super.recreate(pod);
    }

    answer(request) {
        if (request.query.get("fieldSelector") === "reason=Preempted") return list(...this.extra.events);
        return request.path.endsWith("shop/configmaps") ? list() : super.answer(request);
    }
}
