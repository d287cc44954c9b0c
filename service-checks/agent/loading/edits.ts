/** Edits the few packages that have no public hook, as they load. An edit never changes a line number, or a file on disk. */
import type { HashingLibrary } from '../hashing/libraries.ts'
import { parseSource } from '../parse-source.ts'

export const HOOKS_KEY = 'petrel.test.hooks'
const HOOKS = `globalThis[Symbol.for('${HOOKS_KEY}')]`

interface Edit {
  readonly name: string
  /** Matches the path within node_modules. */
  readonly file: RegExp
  /** The first pattern that occurs is replaced. */
  readonly changes: readonly (readonly [pattern: RegExp, replacement: string])[]
  /** Code for the end of the file, if no pattern occurs. */
  readonly appended?: string
  /** Marks a file without whose edit a trial would disturb the tests, or a route would go unnoticed. */
  readonly requiredIf?: string
}

function nextFrom(mock: string): string {
  return `(${HOOKS} ? ${HOOKS}.nextImplementation($1, ${mock}) : $&)`
}

/**
 * The edit that extends a deadline by Petrel's pauses. Besides its timer, vitest compares clocks when a test has ended.
 */
const LATER_DEADLINE = `$& + (${HOOKS}?.pausedMs() ?? 0)`

/**
 * The edit that ties a pool's callback to the request that is waiting. A full pool calls back as a part of whatever has
 * freed a connection, which may be another request or a finished trial.
 */
const KEEP_ORIGIN = `$& $1 = ${HOOKS}?.keepOrigin($1) ?? $1;`

/**
 * The edit that releases a connection after a trial's failed COMMIT. Prisma 6 never releases a connection whose COMMIT
 * has failed, so the faults of trials would empty the suite's pool.
 */
const RELEASE_AFTER_FAILED_COMMIT = `$&.catch(async (error) => { if (${HOOKS}?.isInTrial()) await $1.rollback(); throw error })`

const RUNNER = `${HOOKS}?.runner`
const VITEST_RUNNER = { name: 'vitest', file: /^(?:@vitest\/runner|vitest)\/dist\// }
const JEST_RUNNER = { name: 'jest', file: /^jest-circus\/build\/(?:run|jestAdapterInit)\.js$/ }
const JEST_SCHEDULER = { name: 'jest', file: /^@jest\/core\/build\/(?:TestScheduler|index)\.js$/ }
/** The expression for jest's current test file. In a replacement, two dollar signs stand for one. */
const JEST_FILE = "globalThis[Symbol.for('$$$$jest-matchers-object')]?.state?.testPath"
const POOLS = { name: 'pools', file: /^(?:pg-pool\/index|mysql2\/lib\/(?:base\/)?pool)\.js$/ }

/**
 * The edits that follow test runners. If none fits, Petrel checks at each request, and a rerun includes all test files.
 */
const RUNNER_EDITS: readonly Edit[] = [
  {
    ...VITEST_RUNNER,
    changes: [
      [
        /\bconst fn = getFn\(test\);/,
        `const fn = getFn(test) && (() => ${RUNNER}?.runBody(test.file?.filepath, getFn(test)) ?? getFn(test)());`,
      ],
    ],
  },
  {
    ...VITEST_RUNNER,
    changes: [
      [
        /\bfunction callSuiteHook\(suite, \w+, name\b[^)]*\) \{/,
        `$& ${RUNNER}?.hookBegan(name, suite.file?.filepath);`,
      ],
    ],
  },
  {
    ...VITEST_RUNNER,
    changes: [
      [
        /\brunSuite\(file, runner\)/,
        `$&.then(() => ${RUNNER}?.fileEnded(file.filepath, file.result?.state !== 'fail'))`,
      ],
    ],
  },
  {
    ...VITEST_RUNNER,
    changes: [
      [
        /\bfilterFiles\(testFiles, filters[^)]*\) \{/,
        `$& testFiles = testFiles.filter((path) => !${RUNNER}?.isSkippedFile(path));`,
      ],
    ],
  },
  {
    ...JEST_RUNNER,
    changes: [
      [/(?<=await )_callCircusTest\(test, testContext\)/, `(${RUNNER}?.runBody(${JEST_FILE}, () => $&) ?? $&)`],
    ],
  },
  {
    ...JEST_RUNNER,
    changes: [
      [
        /(?<=await )_callCircusHook(?=\(\{[\w\s,]*\bhook\s*[,}])/g,
        `(${RUNNER}?.hookBegan(hook.type, ${JEST_FILE}), $&)`,
      ],
    ],
  },
  {
    ...JEST_SCHEDULER,
    changes: [
      [
        /\basync scheduleTests\(tests, watcher\) \{/,
        `$& tests = tests.filter(({ path }) => !${RUNNER}?.isSkippedFile(path));`,
      ],
    ],
  },
  {
    ...JEST_SCHEDULER,
    changes: [
      [
        /\bconst onResult = async \(test, testResult\) => \{/,
        `$& ${RUNNER}?.fileEnded(test.path, testResult.testResults.length > 0 && !testResult.failureMessage);`,
      ],
    ],
  },
  { name: 'mocha', file: /^mocha\/lib\/mocha\.c?js$/, changes: [[/$/, `\n;${RUNNER}?.watchMocha(Mocha)`]] },
  { ...POOLS, changes: [[/\bsuper\(\)/, `$&; ${RUNNER}?.poolCreated(this);`]] },
  { ...POOLS, changes: [[/\b(?:connect|getConnection) ?\(cb\) \{/, `$& ${RUNNER}?.poolUsed(this);`]] },
]

function watchExports(library: HashingLibrary): string {
  return `if (typeof module === 'object') ${HOOKS}?.watchHashing?.('${library}', module.exports)`
}

/**
 * Returns the edit that replaces a module's hashing functions. The functions that an ES module declares can be
 * assigned, and its exports then follow.
 */
function watchDeclarations(library: HashingLibrary, names: string): string {
  return `;if (${HOOKS}?.watchHashing) ({ ${names} } = ${HOOKS}.watchHashing('${library}', { ${names} })); $&`
}

const BCRYPT_FUNCTIONS = 'genSalt, genSaltSync, hash, hashSync, compare, compareSync, getRounds'

const HASHING_EDITS: readonly Edit[] = [
  {
    name: 'bcrypt',
    file: /^(?:bcrypt\/bcrypt|(?:bcryptjs|bcryptjs\/umd)\/index)\.js$/,
    changes: [[/^export default \{/m, watchDeclarations('bcrypt', BCRYPT_FUNCTIONS)]],
    appended: watchExports('bcrypt'),
  },
  {
    name: 'argon2',
    file: /^(?:argon2\/argon2|@node-rs\/argon2\/index)\.c?js$/,
    changes: [],
    appended: watchExports('argon2'),
  },
  {
    name: '@noble/hashes',
    file: /^@noble\/hashes\/(?:esm\/)?scrypt\.js$/,
    changes: [[/^export async function scryptAsync\(/m, watchDeclarations('noble scrypt', 'scrypt, scryptAsync')]],
    appended: watchExports('noble scrypt'),
  },
]

const EDITS: readonly Edit[] = [
  ...RUNNER_EDITS,
  ...HASHING_EDITS,
  {
    name: 'vitest',
    file: /^(?:@vitest\/spy|vitest)\/dist\//,
    changes: [
      [/\b(config\.onceMockImplementations)\.shift\(\)/, nextFrom('mock')],
      [/\b\w+Shift\((config\.onceMockImplementations)\)/, nextFrom('mock')],
      [/\b(onceImplementations)\.shift\(\)/, nextFrom('stub')],
    ],
    requiredIf: '.mockImplementationOnce =',
  },
  {
    ...VITEST_RUNNER,
    changes: [[/\(\) - startTime >= timeout\b/, LATER_DEADLINE]],
  },
  {
    name: 'jest',
    file: /^jest-mock\/build\/index\.js$/,
    changes: [[/(?<=specificMockImpl = )(mockConfig\.specificMockImpls)\.shift\(\)/, nextFrom('f')]],
    requiredIf: 'mockImplementationOnce',
  },
  {
    name: 'sinon',
    file: /^sinon\/(?:lib\/sinon\/proxy-invoke|pkg\/)/,
    changes: [
      [
        /function invoke(?:\$?\d+)?\(func, thisValue, args\) \{/,
        `$& func = ${HOOKS}?.beforeSinonCall(this, func) ?? func;`,
      ],
    ],
  },
  {
    name: 'express',
    file: /^(?:express\/lib\/router|router\/lib)\/layer\.js$/,
    changes: [[/\bthis\.handle = fn\b/, `${HOOKS}?.noteExpressLayer(this, arguments[0]); $&`]],
  },
  {
    name: 'express',
    file: /^express\/lib\/application\.js$/,
    changes: [[/\bfn\.parent = this;/, `$& ${HOOKS}?.noteExpressMount(this, fn);`]],
  },
  {
    name: 'koa',
    file: /^koa\/lib\/application\.js$/,
    changes: [[/\bhandleRequest ?\(ctx, fnMiddleware\) \{/, `$& ${HOOKS}?.declareKoaRoutes(this);`]],
  },
  {
    name: 'hono',
    file: /^hono\/dist\/(?:cjs\/)?hono-base\.js$/,
    changes: [[/\bObject\.assign\(this, \w+\);/, `$& ${HOOKS}?.watchHono(this);`]],
    requiredIf: 'Hono',
  },
  {
    name: '@trpc/server',
    file: /^@trpc\/server\/dist\//,
    changes: [
      [
        /(?:async function procedure|const procedure = async function resolve)\(opts\) \{/,
        `$& { const watched = ${HOOKS}?.watchProcedure(procedure, opts); if (watched) return watched; }`,
      ],
    ],
    requiredIf: 'function createProcedureCaller',
  },
  {
    name: '@trpc/server',
    file: /^@trpc\/server\/dist\//,
    changes: [[/function createCaller(?:Inner)?\((router)\) \{/, `$& ${HOOKS}?.watchRouter($1);`]],
  },
  {
    name: 'thread-stream',
    file: /^thread-stream\/index\.js$/,
    changes: [[/^ +write ?\(data\b[^)]*\) \{/m, `$& if (${HOOKS}?.isInTrial()) return true;`]],
    requiredIf: 'SharedArrayBuffer',
  },
  {
    name: 'node-cron',
    file: /^node-cron\/.*node-cron\.c?js$/,
    changes: [
      [
        /function createTask\(expression, func, options\) \{/,
        `$& ${HOOKS}?.watchJob('node-cron', func, undefined, new Date());`,
      ],
    ],
  },
  {
    name: 'cron',
    file: /^cron\/dist\/job\.js$/,
    changes: [
      [/\baddCallback\(callback\) \{/, `$& ${HOOKS}?.watchJob('cron', callback, this.context, this.onComplete);`],
    ],
  },
  {
    name: 'croner',
    file: /^croner\/dist\/croner\.c?js$/,
    changes: [[/\bthis\.fn=(\w+)/g, `this.fn=(${HOOKS}?.watchJob('croner', $1, this, this), $1)`]],
  },
  {
    name: 'node-schedule',
    file: /^node-schedule\/lib\/Job\.js$/,
    changes: [[/this\.job = name && [^;]*;/, `$& ${HOOKS}?.watchJob('long-timeout', this.job, this, new Date());`]],
  },
  {
    name: '@prisma/client',
    file: /^[@.]prisma\/[^/]+\/runtime\/client\.m?js$/,
    changes: [[/\.executeRaw\(\w+\)\)(?=,await (\w+\.transaction)\.commit\(\))/, RELEASE_AFTER_FAILED_COMMIT]],
  },
  { name: 'pg', file: /^pg-pool\/index\.js$/, changes: [[/\bconnect ?\((cb)\) \{/, KEEP_ORIGIN]] },
  {
    name: 'mysql2',
    file: /^mysql2\/lib\/(?:base\/)?pool\.js$/,
    changes: [[/\bgetConnection\((cb)\) \{/, KEEP_ORIGIN]],
  },
  {
    name: 'mongodb',
    file: /^mongodb\/lib\/cmap\/connection_pool\.js$/,
    changes: [[/\bcheckOut\((callback)\) \{/, KEEP_ORIGIN]],
  },
]

/** The edited packages that can be ES modules. better-auth stands for @noble/hashes, which Petrel itself installs. */
export const EDITED_MODULES = [
  'vitest',
  'hono',
  '@trpc/server',
  'sinon',
  'node-cron',
  'croner',
  'bcryptjs/umd',
  'better-auth',
]

const ROUTE_FILE = /^.*\/app((?:\/[^/]+)*)\/route\.[cm]?[jt]sx?$/
/** How jest and vitest close the function around a module. */
const WRAPPER_END = /\n\}\}(?:\);)?\s*$/

function editsFor(path: string): readonly Edit[] {
  const [, ...inPackages] = path.replaceAll('\\', '/').split('/node_modules/')
  return inPackages.length === 0 ? [] : EDITS.filter(({ file }) => file.test(inPackages.at(-1)!))
}

export function isEdited(path: string): boolean {
  return editsFor(path).length > 0
}

/**
 * Applies the edits for a file, unless they would break its syntax. `isWrapped` is true if a runner has put the source
 * into a function.
 */
export function editSource(path: string, source: string, isWrapped = false): string {
  const append = (text: string, code: string): string =>
    isWrapped ? text.replace(WRAPPER_END, (end) => `\n;${code}${end}`) : `${text}\n;${code}`
  const checked = (text: string): string | undefined => (parseSource(text) === undefined ? undefined : text)
  const route = path.includes('node_modules') ? undefined : ROUTE_FILE.exec(path.replaceAll('\\', '/'))?.[1]
  if (route !== undefined) return checked(append(source, routeFileCode(route))) ?? source

  return editsFor(path).reduce((text, { name, changes, appended, requiredIf }) => {
    const change = changes.find(([pattern]) => pattern.test(text))
    if (change === undefined && appended !== undefined) return checked(append(text, appended)) ?? text
    const edited = change && checked(text.replace(...change))
    if (edited !== undefined || requiredIf === undefined || !text.includes(requiredIf)) return edited ?? text
    return checked(append(text, `${HOOKS}?.unknownVersion(${JSON.stringify(name)})`)) ?? text
  }, source)
}

function routeFileCode(folders: string): string {
  // A folder in parentheses only groups routes.
  const pattern = JSON.stringify(folders.replaceAll(/\/\([^/]*\)/g, '') || '/')
  return `if (typeof __vite_ssr_exports__ === 'object') ${HOOKS}?.watchRouteFile(__vite_ssr_exports__, ${pattern});
    else if (typeof module === 'object' && ${HOOKS}) module.exports = ${HOOKS}.watchRouteFile(module.exports, ${pattern})`
}
