import type { BenchmarkResult } from '../result.ts';
import { isAboutTopologies } from './topologies.ts';

export interface Topic {
  /** The page is bench/reports/FILE.md. */
  file: string;
  title: string;
  /** Names of benchmarks, in the order of the page. A name that ends in a slash takes the rest of that folder. */
  benchmarks: string[];
}

const ORDERS: Topic = {
  file: 'orders',
  title: 'What an order costs',
  benchmarks: ['shop', 'hotel', 'hotel/quiet', 'hotel/services', 'hotel/slow-flushes', 'observability'],
};

const inBalancing = (...names: string[]) => names.map((name) => `balancing/${name}`);

const TOPICS: Topic[] = [
  ORDERS,
  {
    file: 'storage',
    title: 'The event store and the brokers',
    benchmarks: ['event-store', 'brokers', 'hotel/history', 'hotel/upgrade', 'views', 'import', 'export', 'backlog/'],
  },
  {
    file: 'gateway',
    title: 'The gateway and load balancing',
    benchmarks: inBalancing('throughput', 'killed', 'broken', 'slow', 'pair', ''),
  },
  {
    file: 'resilience',
    title: 'Overload and failing services',
    benchmarks: inBalancing('overload', 'storm', 'hung', 'breaker', 'policies'),
  },
  { file: 'package', title: 'The package', benchmarks: ['package'] },
  { file: 'scaling', title: 'The operator', benchmarks: ['scaling/reaction', 'scaling/'] },
];

/** Returns the topic of a benchmark. A benchmark that no topic lists goes to the end of the page about orders. */
export function topicOf(name: string): Topic {
  const listing = (entry: string) => TOPICS.find(({ benchmarks }) => benchmarks.includes(entry));
  return listing(name) ?? listing(name.replace(/[^/]*$/, '')) ?? ORDERS;
}

/** Returns the topics that have results, each with them in the order of its page. */
export function byTopic(results: BenchmarkResult[]): [Topic, BenchmarkResult[]][] {
  return TOPICS.flatMap((topic) => {
    const place = ({ name }: BenchmarkResult) =>
      topic.benchmarks.includes(name) ? topic.benchmarks.indexOf(name) : topic.benchmarks.length;
    const own = results
      .filter(({ name }) => topicOf(name) === topic && !isAboutTopologies({ name }))
      .sort((a, b) => place(a) - place(b));
    return own.length ? [[topic, own]] : [];
  });
}
