const NAMES = ['Ada Lovelace', 'Jürgen Müller', "Siobhán O'Neil", 'Smith, John', 'Zoë Dupré'];
const CITIES = ['Köln', 'São Paulo', 'New York'];

/** Makes up the commands of one run. Their ids begin with `prefix`. */
export function makeCustomers(prefix: string, count: number) {
  return Array.from({ length: count }, (_, index) => ({
    customerId: `${prefix}-${index}`,
    name: NAMES[index % NAMES.length],
    email: `${prefix}.${index}@example.org`,
    born: new Date(Date.UTC(1950, 0, 1 + ((index * 433) % 20_000))).toISOString().slice(0, 10),
    visits: (index * 37) % 2_000,
    newsletter: index % 3 === 0,
    credit: { amount: (index * 7_919) % 500_000, currency: 'EUR' },
    address: { city: CITIES[index % CITIES.length], zip: String((index * 1_067) % 100_000).padStart(5, '0') },
  }));
}

export function toCsv(customers: ReturnType<typeof makeCustomers>): string {
  const lines = customers.map(({ customerId, name, email, born, visits, newsletter, credit, address }) =>
    [
      customerId,
      `"${name}"`,
      email,
      born,
      visits,
      newsletter,
      (credit.amount / 100).toFixed(2),
      credit.currency,
      address.city,
      address.zip,
    ].join(),
  );
  return `Customer ID,Name,E-mail,Born,Visits,Newsletter,Credit,Currency,City,ZIP\n${lines.join('\n')}\n`;
}
