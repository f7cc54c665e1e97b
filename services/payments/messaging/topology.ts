import { topics } from '@tradewind/contracts/topology.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { TopicSpec } from '@tradewind/log/port.ts';
import { commandTopology } from '@tradewind/contracts/tasks/commands.ts';
import type { Topology } from '@tradewind/tasks/port.ts';

export const handledCommands = ['TakePayment', 'RefundPayment'] as const;

export const ownTopics: TopicSpec[] = [{ name: topics.payments, partitions: PARTITIONS }];

export const topology: Topology = commandTopology(handledCommands);
