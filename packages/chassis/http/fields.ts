import { z } from 'zod';

const CONTROLS = '\\u0000-\\u001f\\u007f-\\u009f';
/**
 * Matches a visible character: not a blank, a control, or one without a glyph, such as a zero-width space or the empty
 * Braille cell U+2800.
 */
const VISIBLE = /[^\p{White_Space}\p{Control}\p{Format}\p{Default_Ignorable_Code_Point}\u2800]/u;

/**
 * Requires a string to have a visible character. The OpenAPI document omits this pattern, because not every language
 * supports it.
 */
export function visible(text: z.ZodString): z.ZodString {
  return text.refine((value) => VISIBLE.test(value), 'Give it at least one visible character.');
}

/** The schema of a single line of text. */
export function textLine(maxLength: number) {
  // A pattern counts characters, as JSON Schema does; zod's `max` counts UTF-16 units.
  const pattern = new RegExp(`^[^${CONTROLS}]{1,${maxLength}}$`, 'u');
  return visible(z.string().regex(pattern, `Give it 1 to ${maxLength} characters, none of them a control character.`));
}

/** The schema of the display name of a person or a thing. */
export const name = textLine(200);

/** The schema of a pagination cursor. */
export const cursor = z
  .string()
  .regex(/^[ -~]{0,200}$/)
  .meta({ description: '`nextCursor` of the previous page.' });
