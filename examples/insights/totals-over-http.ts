// Prints the shop's totals from the log over HTTP: TOKEN=… node totals-over-http.ts [ORIGIN]
type Event = { id: string; type: string; data: { total: { amount: number; currency: string } } };
type Page = { events: Event[]; nextCursor: string; more: boolean };

const orders = { placed: 0, confirmed: 0, cancelled: 0 };
const sales: Record<string, number> = {};
const seen = new Set<string>(); // The log delivers at least once, so events are deduplicated by id.

const gateway = (process.argv[2] ?? 'http://127.0.0.1:8080').replace(/\/$/, '');
const url = new URL(`${gateway}/log/orders?limit=500`);
for (const name of Object.keys(orders)) url.searchParams.append('type', `tradewind.order.${name}`);

for (let more = true; more;) {
  const response = await fetch(url, { headers: { authorization: `Bearer ${process.env.TOKEN}` } });
  if (!response.ok) throw new Error(await response.text());
  const page = (await response.json()) as Page;
  for (const { id, type, data } of page.events) {
    if (seen.has(id)) continue;
    seen.add(id);
    const name = type.split('.')[2] as keyof typeof orders;
    orders[name] += 1;
    if (name === 'confirmed') sales[data.total.currency] = (sales[data.total.currency] ?? 0) + data.total.amount;
  }
  url.searchParams.set('cursor', page.nextCursor);
  more = page.more;
}
console.log(JSON.stringify({ orders, sales }));
