import { exchangeDeclaration, topics } from '@tradewind/contracts/topology.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { TopicSpec } from '@tradewind/log/port.ts';
import { commandTopology } from '@tradewind/contracts/tasks/commands.ts';
import type { Topology } from '@tradewind/tasks/port.ts';

export const handledCommands = ['ReserveStock', 'ReleaseStock', 'SellStock'] as const;

export const ownTopics: TopicSpec[] = [{ name: topics.inventory, partitions: PARTITIONS }];

const participant = commandTopology(handledCommands);

/** A service that caches products binds a queue of its own to the broadcast. */
export const topology: Topology = {
  ...participant,
  exchanges: [...participant.exchanges, exchangeDeclaration('broadcast')],
};
