import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The folder of the copy of Tradewind that runs. */
export const TOOLKIT = path.resolve(import.meta.dirname, '../..');

export function readToolkitJson<Content>(file: string): Content {
  return JSON.parse(readFileSync(path.join(TOOLKIT, file), 'utf8')) as Content;
}

export const { version: VERSION } = readToolkitJson<{ version: string }>('package.json');

/** A file of `templates/`, with each `{{name}}` filled in. */
export function readTemplate(name: string, texts: Record<string, string> = {}): string {
  return fillIn(readFileSync(path.join(import.meta.dirname, 'templates', name), 'utf8'), texts);
}

export function fillIn(template: string, texts: Record<string, string>): string {
  return template.replaceAll(/\{\{(\w+)\}\}/g, (placeholder, name: string) => texts[name] ?? placeholder);
}

/** JSON as a file holds it. */
export function toJsonFile(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
