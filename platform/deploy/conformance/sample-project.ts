import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { deployOptions } from '../options.ts';
import type { Project } from '../project.ts';

/** Creates a new project folder for each test, in which a system has `system.ts` and `SERVICE/service.ts`. */
export function useProjectFolder() {
  let root = '';
  beforeEach(() => void (root = mkdtempSync(path.join(tmpdir(), 'tradewind-project-'))));
  const { PATH } = process.env;
  afterEach(() => {
    process.env.PATH = PATH;
    rmSync(root, { recursive: true });
  });
  const at = (file: string) => path.join(root, file);
  return {
    at,
    read: (file: string) => readFileSync(at(file), 'utf8'),
    write(file: string, text: string): void {
      mkdirSync(path.dirname(at(file)), { recursive: true });
      writeFileSync(at(file), text);
    },
    /** Puts a shell script on the PATH in place of a program, for this test. */
    standIn(program: string, script: string): void {
      mkdirSync(at('.bin'), { recursive: true });
      writeFileSync(at(`.bin/${program}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
      process.env.PATH = `${at('.bin')}:${PATH}`;
    },
    projectOf(system: System): Project {
      const serviceFiles = new Map(system.services.map(({ name }) => [name, at(`${name}/service.ts`)]));
      const loaded = { ...system, file: at('system.ts'), serviceFiles };
      return { ...deployOptions.parse({}), system: loaded, declared: manifestOf(system), root, release: system.name };
    },
  };
}
