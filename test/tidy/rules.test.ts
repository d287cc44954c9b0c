import { describe, expect, test } from 'vitest'
import { forbiddenImports, importCycles, roomCycles } from './imports.ts'
import { leftovers } from './leftovers.ts'
import { longFunctions } from './lengths.ts'
import { brokenLinks, missingPlaces } from './links.ts'
import { forbiddenNames } from './names.ts'
import { parse } from './source.ts'
import { importedMemberships, namedSystems } from './systems.ts'

/** Checks that each rule of tidy.heavy.test.ts flags a bad sample and accepts a good one. */

describe('forbidden imports', () => {
  test.each([
    ['sim/world.ts', "import { checks } from '../checks/index.ts'"],
    ['sim/world.ts', "import type { Failure } from '../explore/result.ts'"],
    ['sim/world.ts', "export * from '../runtime/config.ts'"],
    ['sim/world.ts', "export type { Failure } from '../explore/result.ts'"],
    ['sim/world.ts', "const later = import('../runtime/config.ts')"],
    ['sim/world.ts', 'const later = import(name)'],
    ['sim/world.ts', "type Config = import('../runtime/config.ts').PetrelConfig"],
    ['sim/world.ts', "const files = require('node:fs')"],
    ['sim/world.ts', "import { readFileSync } from 'node:fs'"],
    ['sim/world.ts', "import lodash from 'lodash'"],
    ['sim/machine/machine.ts', "import type { Trace } from '../events/trace.ts'"],
    ['checks/search.ts', "import type { Millis } from '../sim/machine/machine.ts'"],
    ['nodes/raft/state/log.ts', "import { World } from '../../../sim/world.ts'"],
    ['nodes/raft/state/log.ts', "import type { Scenario } from '../../../explore/scenario/scenario.ts'"],
    ['reports/documents/json.ts', "import { writeFileSync } from 'node:fs'"],
    ['runtime/vitest.ts', "import { World } from '../sim/world.ts'"],
    ['runtime/host/host.ts', "import { chaosRun } from '../../runner/chaos/run.ts'"],
    ['runtime/host/host.ts', "import type { Scenario } from '../../explore/scenario/scenario.ts'"],
    ['runtime/host/host.ts', "import { plural } from '../../reports/text/words.ts'"],
    ['checks/verdict.ts', "import type { CheckResult } from '../service-checks/results/check-result.ts'"],
    ['explore/result.ts', "import type { CheckResult } from '../service-checks/results/check-result.ts'"],
    ['reports/summary.ts', "import { describeCheck } from '../service-checks/reports/operations/check-text.ts'"],
    ['examples/counter/counter.ts', "import type { Machine } from '../../sim/machine/machine.ts'"],
  ])('flags %s: %s', (path, text) => {
    expect(forbiddenImports(parse(path, text))).toHaveLength(1)
  })

  test.each([
    ['sim/world.ts', "import seedrandom from 'seedrandom'; import type { Plain } from './machine/machine.ts'"],
    ['nodes/raft/state/log.ts', "import { invariant } from '../../../sim/machine/machine.ts'; import { z } from 'zod'"],
    ['runner/pool.ts', "import { Worker } from 'node:worker_threads'; import '../explore/sweep/sweep.ts'"],
    ['sim/world.ts', "// import '../checks/index.ts'\nconst text = \"import '../checks/index.ts'\""],
  ])('allows %s: %s', (path, text) => {
    expect(forbiddenImports(parse(path, text))).toEqual([])
  })

  test('reports a cycle once, following type imports and re-exports', () => {
    const a = parse('sim/a.ts', "import type { B } from './b.ts'")
    const b = parse('sim/b.ts', "export * from './c.ts'")
    const c = parse('sim/c.ts', "import './a.ts'; import './d.ts'")
    const d = parse('sim/d.ts', "const later = () => import('./a.ts')")
    expect(importCycles([a, b, c, d])).toEqual(['sim/a.ts → sim/b.ts → sim/c.ts → sim/a.ts'])
    expect(importCycles([b, c, d])).toEqual([])
  })

  test('finds a cycle between folders even if their files form none', () => {
    const disk = parse('sim/node/disk.ts', "import { Fault } from '../faults/faults.ts'")
    const driver = parse('sim/faults/driver.ts', "import { Disk } from '../node/disk.ts'")
    const world = parse('sim/world.ts', "import './node/disk.ts'; import './faults/driver.ts'")
    expect(importCycles([disk, driver, world])).toEqual([])
    expect(roomCycles([disk, driver, world])).toEqual(['sim/faults → sim/node → sim/faults'])
    expect(roomCycles([disk, world])).toEqual([])
  })
})

describe('forbidden names', () => {
  test.each([
    'new Date()',
    'const at = Date.now()',
    'Math.random()',
    "Math['random']()",
    'Math.pow(2, 3)',
    'Math.log(2)',
    'Math.exp(1)',
    'const { random } = Math',
    '2 ** 3',
    'let a = 2; { a **= 2 }',
    'async function f() {}',
    'const f = async () => 1',
    'await f()',
    'Promise.resolve(1)',
    'new WeakRef({})',
    "'a'.localeCompare('b')",
    'new Intl.Collator()',
    'for (const key in {}) key',
    'for (const key in a) { if (key === b) continue }',
    '/\\p{L}/u',
    '/[\\P{Lu}]/u',
    "'a'.normalize()",
    "'a'.toLowerCase()",
    'let count = 0',
    'export let count = 0',
    'var count = 0',
    "const a = { 1: 'one' }",
    "const a = { '10': 'ten' }",
    'globalThis.a',
    'const when = { Date }',
    'eval("1")',
  ])('flags %s', (text) => {
    expect(forbiddenNames(parse('sim/sample.ts', text)).length).toBeGreaterThan(0)
  })

  test.each([
    "// new Date(), Math.random()\nconst text = 'new Date() 2 ** 3 Math.pow'",
    'const text = `Date ${1}`',
    'Math.sqrt(2)',
    'Math.imul(2, 3)',
    'const a = { Date: 1 }',
    'const b = a.Date',
    'function f() { let count = 0; return count }',
    "const a = { '01': 1, b1: 2 }",
    'for (const key of []) key',
    'for (const key in a) { if (!Object.prototype.hasOwnProperty.call(a, key)) continue }',
    '/\\\\p/',
    'interface A { readonly Promise: number }',
  ])('allows %s', (text) => {
    expect(forbiddenNames(parse('sim/sample.ts', text))).toEqual([])
  })
})

describe('lengths', () => {
  test('flags a long function but not a long class', () => {
    const body = '\n'.repeat(10)
    expect(longFunctions(parse('sim/a.ts', `class A { go() {${body}} }`), 10)).toHaveLength(1)
    expect(longFunctions(parse('sim/a.ts', `const a = () => {${body}}`), 11)).toEqual([])
    expect(longFunctions(parse('sim/a.ts', `class A { a = 1${body} }`), 5)).toEqual([])
  })
})

describe('leftovers', () => {
  test.each([
    '// TODO: later',
    '/* FIXME */',
    '/** XXX */',
    '// @ts-ignore\nconst a = 1',
    '// @ts-nocheck',
    "console.log('here')",
    'debugger',
  ])('flags %s', (text) => {
    expect(leftovers(parse('sim/sample.ts', text))).toHaveLength(1)
  })

  test.each(["const text = 'TODO'", '// a toast to mastodons', "log.only('a')", '// @ts-expect-error because'])(
    'allows %s',
    (text) => {
      expect(leftovers(parse('sim/sample.ts', text))).toEqual([])
    },
  )

  test.each(["test.only('a', () => 1)", "describe.concurrent.only('a', () => 1)"])('flags %s in a test', (text) => {
    expect(leftovers(parse('test/sample.test.ts', text))).toHaveLength(1)
    expect(leftovers(parse('runtime/vitest.ts', text))).toEqual([])
  })

  test('allows console.log in examples', () => {
    expect(leftovers(parse('examples/a.ts', "console.log('hello')"))).toEqual([])
  })
})

describe('links', () => {
  const pages: Readonly<Record<string, string>> = { 'docs/b.md': '# Time, and `clocks`\n', docs: '' }
  const broken = (markdown: string): readonly string[] =>
    brokenLinks('docs/a.md', `# Here we are\n\n${markdown}\n`, (path) => pages[path])

  test.each(['[b](c.md)', '[b](b.md#space)', '[b](#there)', '![b](b.png)', '[b](../b.md)', 'see [b](c.md "title")'])(
    '%s is broken',
    (markdown) => {
      expect(broken(markdown)).toHaveLength(1)
    },
  )

  test.each([
    '[b](b.md)',
    '[b](b.md#time-and-clocks)',
    '[b](#here-we-are)',
    '[b](https://example.org/x)',
    '`[b](c.md)`',
    '```ts\n[b](c.md)\n```',
    '[all](../docs)',
  ])('%s is fine', (markdown) => {
    expect(broken(markdown)).toEqual([])
  })
})

test('flags a missing project path in a page, but not other inline code with a slash', () => {
  const markdown =
    'See `sim/world.ts`, `sim/ghost.ts`, `test/nodes`, `data/n1/` and `2/4`.\n\n```text\n`sim/no.ts`\n```\n'
  const missing = missingPlaces('docs/a.md', markdown, ['sim', 'test'], (path) => path !== 'sim/ghost.ts')
  expect(missing).toEqual(['docs/a.md names sim/ghost.ts, and there is no such place'])
})

describe('systems in shared code', () => {
  const findingsOf = (path: string, text: string): readonly string[] => {
    const source = parse(path, text)
    return [...namedSystems(source), ...importedMemberships(source)]
  }

  test.each([
    ['commands/cluster/up.ts', "const hasBackups = name === 'raft-kv'"],
    ['systems/ring/up.ts', '// DistriSearch has checkpoints.'],
    ['systems/pipeline/node.ts', 'const system = coffeeShopSystem'],
    ['systems/replicated/client.ts', "const later = import('../dht-kv/backup.ts')"],
    ['commands/cluster/up.ts', "import type { OpenSystem } from '../../systems/ring/system.ts'"],
    ['systems/compose/project.ts', "const later = import('../fixed/membership.ts')"],
  ])('flags %s: %s', (path, text) => {
    expect(findingsOf(path, text)).toHaveLength(1)
  })

  test.each([
    ['commands/catalogue/help.ts', "import '../../systems/ring/system.ts'; const name = 'raft-kv'"],
    ['commands/run/run-options.ts', "command.addHelpText('after', examples('run raft-kv'))"],
    ['systems/replicated/membership.ts', "import { FixedMembership } from '../fixed/membership.ts'"],
    ['systems/dht-kv/system.ts', "import '../ring/membership.ts'; const name = 'dht-kv'"],
  ])('allows %s: %s', (path, text) => {
    expect(findingsOf(path, text)).toEqual([])
  })
})
