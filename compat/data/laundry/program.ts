import { createHmac } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

// The program behind the remote service and behind the upstream. It knows only the protocols that the manual of 0.6.0 gives.

interface Command {
  id: string;
  type: string;
  data: { bagId: string; fabric?: string };
}

const { HOST, PORT, TRADEWIND_SECRET = '', TRADEWIND_URL } = process.env;
const sign = (content: string) => createHmac('sha256', TRADEWIND_SECRET).update(content).digest('hex');
const event = (name: string, data: object) => ({ type: `tradewind.machines.${name}.v1`, data });

function answer({ id: key, type, data: { bagId, fabric } }: Command): object {
  if (type === 'tradewind.machines.unload.v1') return { events: [event('unloaded', { bagId })] };
  if (fabric === 'silk') return { events: [event('too-delicate', { bagId })] };
  if (fabric === 'paper') return { refusal: { code: 'no-fabric', detail: 'Paper cannot be washed.' } };
  if (fabric !== 'wool') void reportDried(bagId); // Wool never dries, so its saga stays open.
  return { events: [event('washed', { bagId, key })] };
}

async function reportDried(bagId: string): Promise<void> {
  const body = JSON.stringify({ id: `dried-${bagId}`, ...event('dried', { bagId }) });
  const headers = { 'content-type': 'application/json', 'tradewind-signature': sign(body) };
  const { ok } = await fetch(`${TRADEWIND_URL}/programs/machines/events`, { method: 'POST', headers, body });
  if (!ok) setTimeout(() => void reportDried(bagId), 200);
}

createServer((request, response) => {
  const { url, headers } = request;
  response.setHeader('content-type', 'application/json');
  void text(request).then((body) => {
    if (url !== '/commands') return response.end(JSON.stringify({ url, headers }));
    if (headers['tradewind-signature'] !== sign(body)) return response.writeHead(401).end();
    const answered = JSON.stringify(answer(JSON.parse(body) as Command));
    return response.setHeader('tradewind-signature', sign(sign(body) + answered)).end(answered);
  });
}).listen(Number(PORT), HOST);
