import { imagesOf, type Image, type Workload } from '../workloads.ts';

const SOURCES = 'tradewind.dev/sources';
const BUILD = 'tradewind.dev/build';

/** The values of a release that say which image each workload runs, and from which sources that was built. */
export type Pins = Record<string, { image?: { tag: string }; podAnnotations?: Record<string, string> } | undefined>;

export interface RolloutFacts {
  workloads: Workload[];
  /** The current digest of each workload's sources. */
  digests: Map<string, string>;
  /** The image values of the existing release; empty if there is none. */
  released: Pins;
  /** The registry that images are pushed to. Images released from another registry are missing there. */
  registry: string;
  /** The platform that images are built for, if it is known. An image for another one is built again. */
  platform?: string | undefined;
  /** The tag for the images that are built now. */
  tag: string;
}

export interface RolloutPlan {
  builds: Image[];
  /** The workloads whose pods are replaced for a new image. */
  rolled: string[];
  pins: Pins;
}

/**
 * Plans which images to build and which workloads to roll. A workload keeps its image while its own sources are
 * unchanged. A Job has no pods to replace, so it takes any newer build of its image.
 */
export function planRollout({ workloads, digests, released, registry, platform = '', tag }: RolloutFacts): RolloutPlan {
  const sourcesOf = ({ name, image }: Workload) =>
    `${registry}${image.repository} ${digests.get(name)} ${platform}`.trimEnd();
  const notesOf = ({ name }: Workload) => released[name]?.podAnnotations ?? {};
  const changed = workloads.filter((each) => notesOf(each)[SOURCES] !== sourcesOf(each));
  const builds = imagesOf(changed);
  const isRenewed = (each: Workload) =>
    changed.includes(each) ||
    (each.kind === 'job' && builds.some(({ repository }) => repository === each.image.repository));
  const pinOf = (each: Workload) => {
    const build = isRenewed(each) ? tag : (notesOf(each)[BUILD] ?? tag);
    return { image: { tag: build }, podAnnotations: { [SOURCES]: sourcesOf(each), [BUILD]: build } };
  };
  return {
    builds,
    rolled: changed.filter(({ kind }) => kind !== 'job').map(({ name }) => name),
    pins: Object.fromEntries(workloads.map((each) => [each.name, pinOf(each)])),
  };
}
