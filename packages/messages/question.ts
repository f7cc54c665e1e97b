import type { z } from 'zod';

/** A question as a contract lists it. */
export interface QuestionSpec {
  /** The schema of what the asker sends. */
  question: z.ZodType;
  /** The schema of what it gets back. */
  answer: z.ZodType;
  summary?: string;
}

/** A question that other services may ask a service. Answering changes nothing, and neither side stores it. */
export interface QuestionType<Question = unknown, Answer = unknown> {
  readonly kind: 'question';
  readonly type: string;
  readonly service: string;
  readonly summary: string;
  /** The schemas check values that code has made, so their conversions do not run. */
  readonly question: z.ZodType<Question>;
  readonly answer: z.ZodType<Answer>;
}

/** The questions of a contract by their names. */
export type Questions<Specs extends Record<string, QuestionSpec>> = {
  readonly [Name in keyof Specs & string]: QuestionType<
    z.output<Specs[Name]['question']>,
    z.output<Specs[Name]['answer']>
  >;
};
