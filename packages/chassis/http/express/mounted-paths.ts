import { METHODS } from 'node:http';
import type { Express } from 'express';

/** The methods of an Express app that add a route or middleware. Their first argument is its path. */
const MOUNTING = new Set<string | symbol>(['use', 'route', 'all', ...METHODS.map((method) => method.toLowerCase())]);
const ANY_PATH = /^/;

interface MountedPaths {
  /** Stands in for the app, and notes each path that is mounted through it. */
  recorder: Express;
  /** Returns false only if nothing that is mounted can match the path. Express itself decides about the others. */
  mayMatch: (path: string) => boolean;
}

/** Learns the paths of an app from the calls that mount them. Express has no public way to ask for them afterwards. */
export function recordPaths(app: Express): MountedPaths {
  const patterns: RegExp[] = [];
  const recorder = new Proxy(app, {
    get(target, name): unknown {
      const member: unknown = Reflect.get(target, name);
      // Routes that are added through `app.router` cannot be recorded, so any path may match from then on.
      if (name === 'router') patterns.push(ANY_PATH);
      if (!MOUNTING.has(name) || typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        const paths: unknown[] = [args[0]].flat(Infinity);
        patterns.push(...paths.map((path) => toPattern(path, name === 'use')));
        const result: unknown = Reflect.apply(member, target, args);
        return result === target ? recorder : result;
      };
    },
  });
  return { recorder, mayMatch: (path) => patterns.some((pattern) => path.search(pattern) >= 0) };
}

/**
 * Creates a pattern that matches at least the requests that Express matches with this path. It ignores case and a
 * trailing slash, and accepts anything from the path's first parameter, wildcard, group or escape on.
 */
function toPattern(path: unknown, isPrefix: boolean): RegExp {
  if (path instanceof RegExp) return path;
  if (typeof path !== 'string') return ANY_PATH; // Middleware that is mounted without a path matches every path.
  const [literal = ''] = path.split(/[:*{\\]/);
  const start = RegExp.escape(literal.replace(/\/+$/, ''));
  return new RegExp(isPrefix || literal !== path ? `^${start}` : `^${start}/*$`, 'i');
}
