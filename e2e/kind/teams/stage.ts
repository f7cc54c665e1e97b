import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Client } from '../../../test/bed/client.ts';
import { report } from '../../../test/bed/experiment.ts';
import type { Project } from '../../../test/bed/project.ts';
import type { KindSystem } from '../../../test/bed/topologies/kind.ts';
import type { Senders } from './senders.ts';

/** The projects of two teams, which share a namespace. */
export interface Stage {
  system: KindSystem;
  cluster: Cluster;
  shipping: Project;
  billing: Project;
  client: Client;
  senders: Senders;
}

/** Reports whether a command has printed something that matches each pattern. */
export function reportPrinted(what: string, printed: string, ...patterns: RegExp[]): void {
  const found = patterns.map((pattern) => pattern.exec(printed)?.[0].replaceAll(/\s+/g, ' '));
  const holds = !found.includes(undefined);
  report(what, { holds, says: holds ? found.join(' | ') : printed });
}
