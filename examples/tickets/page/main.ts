import { createClient } from 'tradewind/client';
import type sales from '../sales.ts';
import type shows from '../shows.ts';

// A real page gets its token from a login, and its card from the payment provider.
const link = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
const { token, show: showId = 'opera', api: url = 'http://localhost:8080' } = link;
const api = createClient<typeof sales | typeof shows>({ url, token });

const say = (text: string) => document.querySelector('#notice')?.replaceChildren(text);
const sayWhy = (error: Error) => say(error.message);

async function buy(seat: number): Promise<void> {
  say(`Buying seat ${seat}…`);
  const { outcome, reason } = await api.post(
    '/orders',
    { card: 'visa', seats: [{ showId, seat }] },
    { waitSeconds: 30 },
  );
  if (outcome === 'confirmed') say(`Seat ${seat} is yours.`);
  else say(outcome ? `Seat ${seat} was not sold to you: ${reason}.` : `Your order of seat ${seat} is still open.`);
}

const buttons = Array.from({ length: 60 }, (_, index) => {
  const button = Object.assign(document.createElement('button'), { textContent: `${index + 1}`, disabled: true });
  button.onclick = () => buy(index + 1).catch(sayWhy);
  return button;
});

async function showSeats(): Promise<void> {
  for await (const { taken } of api.watch('/shows/{showId}/seats', { showId }))
    buttons.forEach((button, index) => (button.disabled = taken.includes(index + 1)));
}

document.querySelector('#show')?.append(showId);
document.querySelector('#seats')?.append(...buttons);
showSeats().catch(sayWhy);
