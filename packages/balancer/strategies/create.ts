import type { Random } from '@tradewind/chassis/random.ts';
import { ipHash } from './ip-hash.ts';
import { leastConnections } from './least-connections.ts';
import { roundRobin } from './round-robin.ts';
import type { Strategy, StrategyName } from './strategy.ts';

/** Creates a balancing strategy. Each balancer needs its own, since some keep state. */
export function createStrategy(name: StrategyName, random: Random): Strategy {
  switch (name) {
    case 'round-robin':
      return roundRobin();
    case 'least-connections':
      return leastConnections(random);
    case 'ip-hash':
      return ipHash(random);
  }
}
