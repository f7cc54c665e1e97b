import { z } from 'zod';

/** The schema fields for a backlog's goal: either a target delay or a number for each replica. */
const goalOf = (things: string) => ({
  targetDelay: z
    .string()
    .regex(/^[1-9][0-9]{0,4}(s|m)$/)
    .optional()
    .describe(
      `How long a ${things} may wait, such as \`5s\`. The operator measures how fast they come and how many a replica handles.`,
    ),
  perReplica: z
    .int()
    .min(1)
    .optional()
    .describe(`In place of \`targetDelay\`: the number of waiting ${things}s for each replica.`),
});
const oneGoal = {
  'x-kubernetes-validations': [
    { rule: 'has(self.targetDelay) != has(self.perReplica)', message: 'give either targetDelay or perReplica' },
  ],
};

const kafkaLag = z
  .object({
    group: z.string().min(1).max(249).describe('Consumer group whose lag counts: records that it has not read yet.'),
    topics: z
      .array(
        z
          .string()
          .regex(/^[a-zA-Z0-9._-]+$/)
          .max(249),
      )
      .min(1)
      .max(100)
      .optional()
      .describe(
        'Topics whose lag counts. Default: those that the members of the group were last seen to subscribe to, and until members have been seen, all in which it has committed.',
      ),
    threshold: z
      .int()
      .min(0)
      .optional()
      .describe(
        'A lag of up to so many records, over all partitions, counts as none: it neither starts a replica nor keeps one. With 0, no offset is ever presumed to be a transaction marker.',
      ),
    fromBeginning: z
      .boolean()
      .optional()
      .describe(
        'Whether the group reads a partition that is new to it from its first record (`auto.offset.reset=earliest`). Then partitions without a commit count too, in the topics that it reads. Default: false.',
      ),
    ...goalOf('record'),
  })
  .meta(oneGoal)
  .describe('Lag of a Kafka consumer group, by default over the partitions in which it has committed.');

const queueDepth = z
  .object({
    queue: z.string().min(1).max(255).describe('Name of the queue, in the virtual host that the operator is told of.'),
    ...goalOf('message'),
  })
  .meta(oneGoal)
  .describe(
    'Messages of a RabbitMQ queue: those that wait, and those that consumers have not acknowledged yet. For a Tradewind service, the commands that have left the queue count too if more pods would run them.',
  );

const prometheus = z
  .object({
    query: z.string().min(1).max(4_096).describe('PromQL whose answer is one number, such as `sum(jobs_waiting)`.'),
    perReplica: z.number().gt(0).describe('The target value of that number for each replica.'),
  })
  .describe('The result of a Prometheus query, which runs once a second.');

const requestsInFlight = z
  .object({
    perReplica: z.int().min(1).describe('Requests that one replica may answer at a time.'),
    port: z
      .int()
      .min(1)
      .max(65_535)
      .optional()
      .describe('Where the pods show their metrics, at `/metrics`. Default: 9090.'),
    metric: z
      .string()
      .regex(/^[a-zA-Z_:][a-zA-Z0-9_:]*$/)
      .max(200)
      .optional()
      .describe('The gauge that counts. Default: `http_requests_in_flight`, which services of the platform have.'),
  })
  .describe('The requests in flight, summed from the metrics of all pods.');

const kinds = { kafkaLag, queueDepth, prometheus, requestsInFlight };
const given = Object.keys(kinds).map((kind) => `has(self.${kind})`);

/** The schema of `spec.signals`: the measurements that decide the size of a Deployment. */
export const signals = z
  .array(
    z
      .object(kinds)
      .partial()
      .meta({
        'x-kubernetes-validations': [
          {
            rule: `[${given.join(', ')}].exists_one(each, each)`,
            message: `give exactly one of ${Object.keys(kinds).join(', ')} in each entry of signals`,
          },
        ],
      }),
  )
  .min(1)
  .max(64);

const partitionTail = z.object({
  topic: z.string(),
  partition: z.int(),
  from: z.int().describe('The position of the group.'),
  to: z.int().describe('The offset after the tail.'),
  holds: z.enum(['Markers', 'Records']),
});

/**
 * The state of a consumer group that is saved in the status, since Kafka cannot report it while the group has no
 * members.
 */
export const groupMemory = z.object({
  topics: z.array(z.string()).optional().describe('Topics that the consumer group was last seen to read.'),
  tails: z
    .array(partitionTail)
    .optional()
    .describe(
      'The last offsets of partitions that the operator may not read: presumed to be transaction markers, or known to be records.',
    ),
});

export type GroupMemory = z.infer<typeof groupMemory>;
export type PartitionTail = z.infer<typeof partitionTail>;
export type Signal = z.infer<typeof signals>[number];
export type KafkaLagSpec = z.infer<typeof kafkaLag>;
export type QueueDepthSpec = z.infer<typeof queueDepth>;
export type PrometheusSpec = z.infer<typeof prometheus>;
export type RequestsSpec = z.infer<typeof requestsInFlight>;
export type Goal = Pick<KafkaLagSpec, 'targetDelay' | 'perReplica'>;

/** Parses a duration such as `5s` or `2m` into milliseconds. */
export function readDelay(text: string): number {
  return Number(text.slice(0, -1)) * (text.endsWith('m') ? 60_000 : 1_000);
}
