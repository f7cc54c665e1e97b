// @ts-check
// An installed package has each module twice: as its source, and as JavaScript at the same path beneath dist/. Only the
// JavaScript runs, but paths name the sources, as they do in a clone.
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** The URL of the package's folder. */
export const root = import.meta.url.replace(/platform\/node\/locations\.js$/, '');
export const built = `${root}dist/`;

/**
 * Returns the URL of the JavaScript for one of our sources, and any other URL unchanged.
 * @param {string} url
 */
export function toBuilt(url) {
  const own = url.startsWith(root) ? url.slice(root.length) : '';
  return /^(packages|services|platform)\/.+\.ts$/.test(own) ? `${built}${own.slice(0, -'ts'.length)}js` : url;
}

/**
 * Replaces `import()` where a compiled module computes the specifier, which may name a service of the shop.
 * @param {string} specifier
 * @returns {Promise<unknown>}
 */
export function importBuilt(specifier) {
  return import(toBuilt(specifier));
}

/**
 * Replaces `require` where a compiled module names one of our sources.
 * @param {string} importer
 * @param {string} specifier
 * @returns {unknown}
 */
export function requireBuilt(importer, specifier) {
  return createRequire(importer)(fileURLToPath(toBuilt(new URL(specifier, importer).href)));
}

/**
 * Gives a compiled module the location of its source, beside which it finds migrations, templates and pages.
 * @param {ImportMeta} meta
 */
export function takeSourceLocation(meta) {
  if (!meta.url?.startsWith(built)) return;
  meta.url = `${root}${meta.url.slice(built.length, -'js'.length)}ts`;
  meta.filename = fileURLToPath(meta.url);
  meta.dirname = path.dirname(meta.filename);
}
