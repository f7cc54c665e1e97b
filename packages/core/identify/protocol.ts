import { z } from 'zod';

/** The internal path at which the gateway asks who calls. */
export const IDENTIFY_PATH = '/.well-known/tradewind/caller';

/** What the gateway knows of a system's `identify`: where it runs, and what it reads of a request. */
export interface Identification {
  service: string;
  /** In lower case. */
  headers: string[];
  cookies: string[];
}

const texts = z.record(z.string(), z.string()).default({});

/** The values of those headers and cookies that a request has. */
export const credentialsSchema = z.object({ headers: texts, cookies: texts });

/** A user of the product. Nothing in it can name an operator. */
export const userSchema = z.strictObject({
  customer: z.string().min(1),
  roles: z.array(z.string().refine((role) => role !== 'operator', 'only a token can name an operator')).optional(),
  tenant: z.string().min(1).optional(),
});

/** Without `user`, the credentials name nobody, and `reason` may say why. */
export const verdictSchema = z.object({ user: userSchema.optional(), reason: z.string().optional() });

export type Verdict = z.infer<typeof verdictSchema>;
