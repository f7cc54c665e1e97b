import { cpSync, readdirSync } from 'node:fs';
import path from 'node:path';
import type { Bed } from '../../test/bed/bed.ts';
import { Project } from '../../test/bed/project.ts';
import { linkPackages } from './link-packages.ts';

const NOT_COPIED = /(^|\/)(node_modules|dist)$|^(\.git|\.tradewind|\.cache|\.packages|coverage|charts\/[^/]+\/charts)$/;

/** A scratch copy of a checkout, on the packages that the original has installed. A test may change its sources. */
export class Tree extends Project {
  constructor(bed: Bed, original: string) {
    super(bed, 'tree', { checkout: { name: 'a copy', root: path.join(bed.folder, 'tree') } });
    this.env.PATH = `${path.dirname(this.node)}${path.delimiter}${this.env.PATH}`;
    this.env.NODE_COMPILE_CACHE = path.join(bed.folder, 'compiled');
    const filter = (source: string) => !NOT_COPIED.test(path.relative(original, source));
    for (const name of readdirSync(original))
      cpSync(path.join(original, name), this.path(name), { recursive: true, verbatimSymlinks: true, filter });
    linkPackages(original, this.folder);
    // The copy's install script is emptied. Each make target runs it first, and it could write through the copy's links
    // into the original's node_modules.
    this.write('scripts/install', '#!/bin/sh\n');
  }

  /** The Node.js that the tree has installed. */
  get node(): string {
    return this.path('node_modules/.bin/node');
  }
}
