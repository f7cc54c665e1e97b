import { z } from 'zod';

/** The form of every id: up to 64 letters, digits, `-`, `_` and `.`, but no dot first. */
export const id = z.string().regex(/^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/);

const digits = z.string().regex(/^(0|-?[1-9]\d{0,19})$/);

/** An integer of up to 64 bits, such as another system's id. JSON may have it as a number or as a text, and its value is the text. */
export const int64 = z.union([digits, z.number()]).transform(String).pipe(digits);
