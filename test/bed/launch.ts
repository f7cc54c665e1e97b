import type { Project } from './project.ts';
import { ComposeSystem } from './topologies/compose.ts';
import { EmbeddedSystem } from './topologies/embedded.ts';
import { KindSystem } from './topologies/kind.ts';
import { ServedSystem } from './topologies/serve.ts';

const TOPOLOGIES = { embedded: EmbeddedSystem, serve: ServedSystem, compose: ComposeSystem, kind: KindSystem };

type Topology = keyof typeof TOPOLOGIES;

/** Starts a project's system by the command that a user would type. The project's further commands then reach it. */
export async function launch<Name extends Topology>(
  project: Project,
  topology: Name,
  options: ConstructorParameters<(typeof TOPOLOGIES)[Name]>[1] = {},
) {
  const system = new TOPOLOGIES[topology](project, options);
  await system.start();
  return system as InstanceType<(typeof TOPOLOGIES)[Name]>;
}
