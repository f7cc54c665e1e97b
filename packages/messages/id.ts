import { z } from 'zod';

/** The form of every id: up to 64 letters, digits, `-`, `_` and `.`, but no dot first. */
export const id = z.string().regex(/^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/);
