import { z } from 'zod';

/** The form of every id: up to 64 letters, digits, `-`, `_` and `.`, but no dot first. */
export const id = z.string().regex(/^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/);

const EXPECTED = 'Expected an integer of up to 20 digits, as a number or a text';
const digits = z.string().regex(/^(0|-?[1-9]\d{0,19})$/, EXPECTED);

/** An integer of up to 20 digits, such as another system's 64-bit id. JSON may have it as a number or as a text, and its value is the text. */
export const int64 = z.union([digits, z.number()], EXPECTED).transform(String).pipe(digits);
