import path from 'node:path/posix';

/** The files of a repository, by their paths from its root. */
export interface Sources {
  /** Deleted files are among them, so that their former users are found. */
  files: string[];
  /** Returns the empty text for a deleted file. */
  read(file: string): string;
  /** The file or folder behind each name of a package or public module, such as `tradewind` or `@tradewind/core`. */
  names: Map<string, string>;
}

/** For each file, the files that refer to it. */
export interface References {
  /** Those that import it, start it or read it. */
  users: Map<string, Set<string>>;
  /** Those that import it, if only for its types. */
  importers: Map<string, Set<string>>;
}

export const MODULE = /\.[cm]?[jt]sx?$/;
const TEST_CODE = /^(test|e2e|compat)\/|\/(test|conformance)\/|\.test\.ts$/;
const IMPORT = /\b(?:from|import) '([^']+)'/g;
const TYPE_IMPORT = /^(?:import|export) type [^';=]+ from '[^']+'/gm;
/** Matches a string that may be a path, also after a variable, as in `${ROOT}/platform/cli/tradewind`. */
const PATH = /(?<=['"`]|\}\/)[\w@.*/-]+(?=['"`])/g;
/** Matches a path in a shell script, where it follows a variable. */
const SHELL_PATH = /(?<=\$\w+\/)[\w./-]+/g;

/**
 * Finds which files refer to which. Unlike a graph of imports, it counts each string that names a file or a folder, and
 * so knows the programs that a test starts, and the migrations, templates and pages that code reads.
 */
export function findReferences({ files, read, names }: Sources): References {
  const tree = new Tree(files, names);
  const references: References = { users: new Map(), importers: new Map() };
  for (const file of files) {
    const isModule = MODULE.test(file);
    if (!isModule && path.extname(file) !== '') continue;
    const text = read(file);
    const named = isModule ? text.replace(TYPE_IMPORT, '').match(PATH) : text.match(SHELL_PATH);
    const used = [...new Set(named)].flatMap((name) => tree.find(file, name));
    const imported = [...text.matchAll(IMPORT)].flatMap(([, name = '']) => tree.find(file, name));
    note(references.users, used, file);
    note(references.importers, imported, file);
  }
  return references;
}

function note(referrers: Map<string, Set<string>>, targets: string[], file: string): void {
  for (const target of targets) referrers.set(target, (referrers.get(target) ?? new Set<string>()).add(file));
}

/** Looks up what a string in a file names. */
class Tree {
  readonly #files: Set<string>;
  readonly #names: Map<string, string>;
  /** The files beneath each folder, at any depth. */
  readonly #folders = new Map<string, string[]>();

  constructor(files: string[], names: Map<string, string>) {
    this.#files = new Set(files);
    this.#names = names;
    for (const file of files)
      for (let folder = path.dirname(file); folder !== '.'; folder = path.dirname(folder)) {
        const beneath = this.#folders.get(folder) ?? [];
        beneath.push(file);
        this.#folders.set(folder, beneath);
      }
  }

  find(from: string, name: string): string[] {
    const known = this.#names.get(name);
    if (known) return [known];
    const [, workspace = '', rest = ''] = /^(@[^/]+\/[^/]+)\/(.+)$/.exec(name) ?? [];
    const home = this.#names.get(workspace);
    if (home) return this.#filesAt(from, path.join(home, rest));
    const beside = this.#filesAt(from, path.join(path.dirname(from), name));
    // A plain word, such as `operator`, seldom means the top folder of that name.
    return beside.length > 0 || /^[a-z-]+$/.test(name) ? beside : this.#filesAt(from, name);
  }

  #filesAt(from: string, place: string): string[] {
    if (this.#files.has(place)) return [place];
    const [start = '', ...patterns] = place.split(/\/(?=[^/]*\*)/);
    const folder = start.replace(/\/$/, '');
    const beneath = this.#folders.get(folder) ?? [];
    if (patterns.length > 0) return TEST_CODE.test(from) ? beneath.filter((file) => path.matchesGlob(file, place)) : [];
    if (from.startsWith(`${folder}/`)) return [];
    // The product names a folder for its data, and a test also for a program in it.
    const isUsed = (file: string) => (MODULE.test(file) ? TEST_CODE.test(from) : !file.endsWith('README.md'));
    return beneath.filter((file) => isUsed(file) && !file.endsWith('.test.ts'));
  }
}
