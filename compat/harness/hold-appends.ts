import { connectTo } from '../../test/harness/database.ts';

/** Makes every append to an event store wait, while reads go on. @returns a function that lets the appends go on */
export async function holdAppends(url: string): Promise<() => Promise<void>> {
  const client = await connectTo(url);
  await client.query('begin; lock table events in exclusive mode');
  return () => client.end();
}
