import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { linkedSourceMap } from '../../../nodejs/modules/source-maps.ts'
import { lineOf, withTellingLines } from '../../../service-checks/search/run/sources.ts'
import { isLibraryFrame } from '../../../sim/process/stack.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const DRIVER = { file: 'node_modules/pg/client.js', line: 1 }
const BUILDER = { file: 'node_modules/cms/query-builder.js', line: 515 }
const MOUNT = { file: 'server.js', line: 13 }

/** A write and some reads that are all attributed to one line. */
function linesOf(count: number, own: typeof MOUNT): string[] {
  const entries = Array.from({ length: count }, (_, index) => ({
    request: { key: `statement ${index}`, label: '', effect: index === 0 ? ('commit' as const) : ('read' as const) },
    lines: () => [own],
    stack: [DRIVER, BUILDER, { file: 'node_modules/cms/login.js', line: 20 + index }, MOUNT],
  }))
  return withTellingLines(entries, ({ stack }) => stack)
    .slice(0, 2)
    .map(({ lines }) => lineOf(lines()[0]!))
}

test('a query builder, and the line that mounts a framework, give way to the first frame that differs', () => {
  const telling = ['node_modules/cms/login.js:20', 'node_modules/cms/login.js:21']
  expect([linesOf(2, BUILDER), linesOf(8, MOUNT)]).toEqual([telling, telling])
})

test("the user's call of an ORM stays, although it reads and writes", () => {
  expect(linesOf(3, MOUNT)).toEqual(['server.js:13', 'server.js:13'])
})

test("Prisma's copied runtime is not the user's code", () => {
  const files = ['generated/prisma/runtime/client.js', 'src/runtime/client.js']
  expect(files.map((file) => isLibraryFrame({ file }))).toEqual([true, false])
})

test.each(['webpack://shop/./app/route.ts', 'turbopack:///[project]/app/route.ts', '../../app/route.ts'])(
  'a chunk of a standalone Next.js build finds the source %s through the map outside it',
  (source) => {
    const folder = temporaryFolder({ '.next/server/1.js.map': JSON.stringify({ sources: [source], mappings: 'AAAA' }) })
    const map = linkedSourceMap(join(folder, '.next/standalone/.next/server/1.js'), '//# sourceMappingURL=1.js.map')
    expect(map?.sources).toEqual([pathToFileURL(join(folder, 'app/route.ts')).href])
  },
)
