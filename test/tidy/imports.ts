import { posix } from 'node:path'
import { finding, walk, type Source, type SyntaxNode } from './source.ts'

/** Available to every machine: the machine API, and pure helpers for bytes and numbers. */
const MACHINE_API = ['sim/machine', 'sim/encoding']

/** Trace and fault data shared by the simulator and the real runtime. */
const SHARED_DATA = [...MACHINE_API, 'sim/faults/faults.ts', 'sim/events/trace.ts']

/** Logic shared by the simulator and the real runtime: randomness, fault triggers, socket rules and file growth. */
const SHARED_RULES = [
  'sim/random/random.ts',
  'sim/faults/delay.ts',
  'sim/faults/down-limit.ts',
  'sim/faults/moments.ts',
  'sim/network/link-limits.ts',
  'sim/network/zones.ts',
  'sim/node/file.ts',
  'sim/sockets',
]

/** Available to the real host. A production node runs it, so it has neither the simulator nor a test harness. */
const REAL_WORLD = [
  'runtime',
  'nodes',
  'checks/judges/differences.ts',
  'sim/validation',
  ...SHARED_DATA,
  ...SHARED_RULES,
]

interface Permission {
  /** Folders, or single files, of this project. */
  readonly project: readonly string[]
  readonly packages: readonly string[]
  readonly node?: boolean
}

/** The shared search, and the script tests whose types it uses. */
const SEARCH = ['service-checks/script', 'service-checks/search']

/** What every part of `service-checks` may import, and the given places. */
function serviceCheck(places: readonly string[]): Permission {
  const reports = [
    'service-checks/reports/journeys',
    'service-checks/reports/operations',
    'reports/activity/secrets.ts',
  ]
  return {
    project: [...places, ...reports, 'service-checks/results', 'stores/contract', 'explore', 'checks', 'sim'],
    packages: ['@0no-co/graphql.web', 'bson', 'cron-parser', 'dotenv', 'fflate', 'htmlparser2', 'postal-mime', 'yaml'],
    node: true,
  }
}

/** The allowed imports per folder or file. Anything not listed is unrestricted. */
const PERMISSIONS: Readonly<Record<string, Permission>> = {
  'sim/machine/machine.ts': { project: [], packages: [] },
  sim: { project: ['sim'], packages: ['bson', 'seedrandom'] },
  checks: { project: ['checks'], packages: [] },
  explore: { project: ['sim', 'checks', 'explore', 'nodes/system'], packages: ['fast-check', 'fflate', 'seedrandom'] },
  nodes: {
    project: ['nodes', 'checks', 'sim/validation', 'sim/process/user-frame.ts', ...MACHINE_API],
    packages: ['@noble/hashes/legacy.js', '@noble/hashes/sha2.js', '@noble/hashes/utils.js', 'zod'],
  },
  scenarios: { project: ['sim', 'checks', 'explore', 'nodes', 'scenarios'], packages: [] },
  reports: {
    project: ['reports', 'sim', 'checks', 'explore'],
    packages: [
      '@noble/hashes/legacy.js',
      '@noble/hashes/utils.js',
      '@msgpack/msgpack',
      'bson',
      'cborg',
      'chalk',
      'fflate',
    ],
  },
  nodejs: {
    project: ['nodejs', 'nodes/storage', 'scenarios', 'explore', 'checks', 'sim'],
    packages: [
      '@ts-morph/common',
      '(put together at run time)',
      'acorn',
      'dotenv',
      'enhanced-resolve',
      'get-tsconfig',
      'ignore',
      'jiti',
      'mysql2',
      'pg',
    ],
    node: true,
  },
  'async-nodes': {
    project: ['async-nodes', 'nodejs', 'nodes/storage', 'explore', 'checks', 'sim'],
    packages: [
      '(put together at run time)',
      '@0no-co/graphql.web',
      'acorn',
      'css-tree',
      'css-tree/parser',
      'dom-accessibility-api',
      'media-query-fns',
      'tough-cookie',
    ],
    node: true,
  },
  'service-checks/results': {
    project: ['service-checks/results', 'stores/contract', 'explore', 'checks'],
    packages: [],
  },
  'service-checks/reports': {
    project: [
      'service-checks/reports',
      'service-checks/results',
      'stores/contract',
      'reports',
      'explore',
      'checks',
      'sim',
    ],
    packages: [],
  },
  'service-checks/script': serviceCheck(['nodejs', 'service-checks/script']),
  'service-checks/search': serviceCheck(['nodejs/helpers', ...SEARCH]),
  'service-checks/simulated': serviceCheck(['nodejs', ...SEARCH, 'service-checks/simulated']),
  'service-checks/journeys': serviceCheck(['nodejs', ...SEARCH, 'service-checks/simulated', 'service-checks/journeys']),
  'service-checks/agent': {
    project: [
      'service-checks/agent',
      'service-checks/journeys',
      'service-checks/results',
      'nodejs/helpers',
      'stores',
      'checks',
      'sim',
    ],
    packages: ['acorn'],
    node: true,
  },
  'service-checks/in-suite': serviceCheck([
    'nodejs/helpers',
    ...SEARCH,
    'stores',
    'service-checks/journeys',
    'service-checks/agent',
    'service-checks/in-suite',
  ]),
  stores: {
    project: ['stores', 'nodejs', 'nodes/broker', 'explore', 'checks', 'sim'],
    packages: [
      'bson',
      'mongodb',
      'mysql2/promise',
      'node-sqlite3-wasm',
      'pg',
      'sql-escaper',
      'pg/lib/crypto/sasl.js',
      'pg/lib/crypto/utils.js',
    ],
    node: true,
  },
  runner: {
    project: [
      'runner',
      'runtime',
      'stores',
      'service-checks',
      'nodejs',
      'reports',
      'nodes/broker',
      'nodes/forwarding-context.ts',
      'nodes/replicated/replication.ts',
      'nodes/system',
      'scenarios',
      'explore',
      'checks',
      'sim',
      'index.ts',
      'api',
    ],
    packages: ['acorn', 'bullmq', 'chalk', 'fast-check', 'fflate', 'ignore', 'ioredis', 'jiti', 'vitest', 'zod'],
    node: true,
  },
  // It loads a user's module inside a simulated node.
  'runner/deployed/own/simulated-jiti.ts': { project: [], packages: ['(put together at run time)'] },
  runtime: {
    // A recording stores the hash of the code that made it.
    project: [...REAL_WORLD, 'sim/process/own-folders.ts', 'nodejs/modules/user-files.ts'],
    packages: ['asn1js', 'pino', 'pkijs', 'prom-client', 'rabbitmq-client', 'undici', 'zod'],
    node: true,
  },
  systems: {
    project: [
      'systems',
      'runner',
      'reports',
      'scenarios',
      'explore',
      'checks',
      'index.ts',
      'nodejs/modules',
      'sim/delivery/refusals.ts',
      'sim/process/user-frame.ts',
      ...REAL_WORLD,
    ],
    packages: [
      '@opentelemetry/api',
      'chardet',
      'csv-parse',
      'csv-parse/sync',
      'fflate',
      'htmlparser2',
      'ical.js',
      'jose',
      'json-rpc-2.0',
      'jsonc-parser',
      'libqp',
      'marked',
      'postal-mime',
      'prom-client',
      'rtf-stream-parser',
      'undici',
      'unpdf',
      'yaml',
      'zod',
    ],
    node: true,
  },
  commands: {
    project: [
      'commands',
      'systems',
      'runtime',
      'runner',
      'stores',
      'service-checks',
      'nodejs',
      'reports',
      'nodes',
      'explore',
      'checks',
      'sim',
      'index.ts',
    ],
    packages: ['acorn', 'chalk', 'commander', 'cross-spawn', 'dotenv', 'jsonc-parser', 'yaml', 'zod'],
    node: true,
  },
  labs: { project: ['labs'], packages: ['petrel'] },
  // These load the affected or the fixed version of a package from their own package.json.
  'examples/shop/server.mjs': { project: [], packages: ['node-sqlite3-wasm'], node: true },
  'examples/known-bugs/peer.cjs': { project: [], packages: ['socket.io', 'ws-new'], node: true },
  'examples/known-bugs/service.cjs': {
    project: ['examples/known-bugs'],
    packages: ['ioredis', '(put together at run time)'],
    node: true,
  },
  'examples/known-bugs/applications': {
    project: ['examples/known-bugs/applications'],
    packages: [
      '@vendure/core',
      'better-auth',
      'better-auth/db/migration',
      'better-auth/node',
      'better-auth/plugins/organization',
      'pg',
      'petrel/testing',
    ],
    node: true,
  },
  'examples/known-bugs/current': {
    project: ['examples/known-bugs/current'],
    packages: [
      '@dbos-inc/dbos-sdk',
      '@socket.io/redis-streams-adapter',
      'aedes',
      'bee-queue',
      'drizzle-orm',
      'graphile-worker',
      'ioredis',
      'knex',
      'mqtt',
      'pg',
      'sequelize',
      'socket.io',
      'socket.io-client',
      'drizzle-orm/node-postgres',
      'petrel',
      'petrel/testing',
    ],
    node: true,
  },
  examples: {
    project: ['examples'],
    packages: [
      'petrel',
      'petrel/checks',
      'petrel/systems',
      'petrel/testing',
      'petrel/vitest',
      'vitest',
      'vitest/config',
      'fast-check',
      'bullmq',
      '@aws-sdk/client-s3',
      '@aws-sdk/client-sqs',
      'express',
      'fauxqs',
      'lib0/decoding',
      'lib0/encoding',
      'y-protocols/sync',
      'yjs',
      'ioredis',
      'mongodb',
      'pg',
      'zod',
    ],
    node: true,
  },
}

interface Import {
  /** As written in the source. */
  readonly specifier: string
  /** The project file that it resolves to, or undefined for a package. */
  readonly target: string | undefined
  readonly offset: number
  /** True for `import()`, which loads its module on demand. */
  readonly dynamic: boolean
}

const importsBySource = new WeakMap<Source, readonly Import[]>()

const IMPORTING = new Set([
  'ImportDeclaration',
  'ExportAllDeclaration',
  'ExportNamedDeclaration',
  'ImportExpression',
  'TSImportType',
  'TSExternalModuleReference',
])

/** Lists a file's imports, including types, re-exports, `import()` expressions and types, and `require`. */
export function importsOf(source: Source): readonly Import[] {
  const known = importsBySource.get(source)
  if (known !== undefined) return known
  const found: Import[] = []
  importsBySource.set(source, found)
  walk(source.program, (node) => {
    const requested = IMPORTING.has(node.type) ? (node['source'] ?? node['expression']) : requiredBy(node)
    if (requested === undefined || requested === null) return
    const { value } = requested as { readonly value?: unknown }
    const specifier = typeof value === 'string' ? value : '(put together at run time)'
    const target = specifier.startsWith('.') ? posix.join(posix.dirname(source.path), specifier) : undefined
    found.push({ specifier, target, offset: node.start, dynamic: node.type === 'ImportExpression' })
  })
  return found
}

function requiredBy(node: SyntaxNode): unknown {
  const callee = node['callee'] as SyntaxNode | undefined
  if (node.type !== 'CallExpression' || callee?.['name'] !== 'require') return undefined
  return (node['arguments'] as readonly unknown[])[0]
}

export function forbiddenImports(source: Source): readonly string[] {
  const folders = [3, 2, 1].map((depth) => source.path.split('/', depth).join('/'))
  const permission = [source.path, ...folders].map((place) => PERMISSIONS[place]).find(Boolean)
  if (permission === undefined) return []
  return importsOf(source)
    .filter((item) => !isPermitted(item, permission))
    .map(({ specifier, offset }) => finding(source, offset, `may not import ${specifier}`))
}

function isPermitted({ specifier, target }: Import, permission: Permission): boolean {
  if (target !== undefined)
    return permission.project.some((place) => target === place || target.startsWith(`${place}/`))
  if (specifier.startsWith('node:')) return permission.node === true
  return permission.packages.includes(specifier)
}

/** Lists each static import cycle once, starting at its alphabetically first file. */
export function importCycles(sources: readonly Source[]): readonly string[] {
  return cyclesOf(new Map(sources.map((source) => [source.path, staticTargets(source)])))
}

/** Like `importCycles`, but also follows `import()`. */
export function lazyImportCycles(sources: readonly Source[]): readonly string[] {
  const targets = (source: Source): readonly string[] => importsOf(source).flatMap(({ target }) => target ?? [])
  return cyclesOf(new Map(sources.map((source) => [source.path, targets(source)])))
}

/** Lists each import cycle between sibling folders or files once. Dependencies between siblings must be one-way. */
export function roomCycles(sources: readonly Source[]): readonly string[] {
  const graph = new Map<string, string[]>()
  for (const source of sources) {
    for (const target of staticTargets(source)) {
      const [from, to] = divergingPrefixes(source.path, target)
      if (from !== to) graph.set(from, [...(graph.get(from) ?? []), to])
    }
  }
  return cyclesOf(graph)
}

/** For `sim/node/disk.ts` and `sim/faults/faults.ts`, returns `sim/node` and `sim/faults`. */
function divergingPrefixes(a: string, b: string): readonly [string, string] {
  const [left, right] = [a.split('/'), b.split('/')]
  const shared = left.findIndex((name, depth) => name !== right[depth])
  return [left.slice(0, shared + 1).join('/'), right.slice(0, shared + 1).join('/')]
}

function cyclesOf(graph: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const done = new Set<string>()
  const cycles: string[] = []
  const follow = (place: string, trail: readonly string[]): void => {
    if (trail.includes(place)) cycles.push([...trail.slice(trail.indexOf(place)), place].join(' → '))
    if (done.has(place) || trail.includes(place)) return
    for (const target of graph.get(place) ?? []) follow(target, [...trail, place])
    done.add(place)
  }
  for (const place of [...graph.keys()].sort()) follow(place, [])
  return cycles
}

function staticTargets(source: Source): readonly string[] {
  return importsOf(source).flatMap(({ target, dynamic }) => (target === undefined || dynamic ? [] : [target]))
}
