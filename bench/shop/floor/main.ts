import type { PeerSettings } from '../peers/processes.ts';
import { acceptOrders, forwardTo, serve } from '../peers/serve.ts';
import { Tally } from '../peers/tally.ts';
import { openBrokers } from './brokers.ts';
import { openDatabase } from './database.ts';
import { Messages } from './messages.ts';
import { startHistory, startOrders, startParticipant, type Ports } from './roles.ts';
import type { FloorSettings } from './site.ts';

/** One process of the floor. */
const settings = JSON.parse(process.env['SHOP_PEER'] ?? '') as PeerSettings<FloorSettings>;
const { role, ports } = settings;

async function openPorts(): Promise<Ports> {
  const [commit, brokers] = await Promise.all([openDatabase(settings.databaseUrl), openBrokers(role, settings)]);
  return { commit, brokers, messages: new Messages(role) };
}

if (role === 'gateway') {
  const [place, read] = [forwardTo(ports.orders), forwardTo(ports.history)];
  serve(ports.gateway, (asked, response) => (asked.method === 'POST' ? place : read)(asked, response));
} else if (role === 'orders') {
  serve(ports.orders, acceptOrders(await startOrders(await openPorts())));
} else if (role === 'history') {
  const tally = new Tally();
  await startHistory(await openPorts(), tally);
  serve(ports.history, tally.handle);
} else {
  await startParticipant(role, await openPorts());
  serve(ports[role]);
}
