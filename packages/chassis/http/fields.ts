import { z } from 'zod';

const CONTROLS = '\\u0000-\\u001f\\u007f-\\u009f';
/** Blanks, controls, and characters without a glyph, such as a zero-width space. U+2800 is an empty Braille cell. */
const VISIBLE = /[^\p{White_Space}\p{Control}\p{Format}\p{Default_Ignorable_Code_Point}\u2800]/u;

/** Text with a visible character. This is no pattern in the OpenAPI document, because not every language supports it. */
export function visible(text: z.ZodString): z.ZodString {
  return text.refine((value) => VISIBLE.test(value), 'Give it at least one visible character.');
}

/** One line of text. */
export function textLine(maxLength: number) {
  // A pattern counts characters, as JSON Schema does; zod's `max` counts UTF-16 units.
  const pattern = new RegExp(`^[^${CONTROLS}]{1,${maxLength}}$`, 'u');
  return visible(z.string().regex(pattern, `Give it 1 to ${maxLength} characters, none of them a control character.`));
}

/** Display name of a person or a thing. */
export const name = textLine(200);

/** Position of the next page in a list. */
export const cursor = z
  .string()
  .regex(/^[ -~]{0,200}$/)
  .meta({ description: '`nextCursor` of the previous page.' });
