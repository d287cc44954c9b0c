import { describe, expect, test } from 'vitest'
import { nodeProgram } from '../../nodejs/node-program.ts'
import { output, project, runIn } from './support/programs.ts'

type Files = Readonly<Record<string, string>>

const commonJs = (compilerOptions: object): Files => ({
  'package.json': '{}',
  'tsconfig.json': JSON.stringify({ compilerOptions: { module: 'commonjs', ...compilerOptions } }),
})

async function printed(files: Files, extension = 'ts'): Promise<readonly string[]> {
  const world = await runIn(project(files), ['n1'], { extension })
  expect(world.findings).toEqual([])
  return output(world)
}

describe('tsconfig.json', () => {
  test.each(['commonjs', 'esnext'])('decorator metadata follows imported types with module %s', async (module) => {
    const files = {
      ...commonJs({ module, experimentalDecorators: true, emitDecoratorMetadata: true }),
      'types.ts': `export enum Role { Admin = 'admin' }; export type Ids = number[]; export interface Shape {}; export class Team {}`,
      'ambient.d.ts': 'export type Cents = number',
      'n1.ts': `
        import { Role, Ids, Shape, Team } from './types'
        import { Cents } from './ambient'
        Reflect.metadata = (key, type) => () => { if (key === 'design:type') console.log(type.name) }
        const Column = () => {}
        class User {
          @Column role!: Role; @Column ids: Ids; @Column shape?: Shape; @Column team: Team
          @Column born: Date; @Column cents: Cents; @Column lazy: Promise<Team>
        }
        console.log(Object.keys(new User()).length)`,
    }
    expect(await printed(files)).toEqual(['String', 'Array', 'Object', 'Team', 'Date', 'Number', 'Promise', '0'])
  })

  test.each(['ts', 'js'])(
    'is not needed for standard decorators and `using` declarations in a .%s file',
    async (extension) => {
      const source = `
      const named = (method, { name }) => () => name + ':' + method()
      class Bank { @named pay() { return 1 } }
      await using late = { async [Symbol.asyncDispose]() { console.log('late') } }
      { using early = { [Symbol.dispose]() { console.log('early') } } }
      console.log(new Bank().pay())`
      expect(await printed({ [`n1.${extension}`]: source }, extension)).toEqual(['early', 'pay:1', 'late'])
    },
  )

  test('paths, baseUrl and JSX options are found through references and extends', async () => {
    const files = {
      'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
      'tsconfig.app.json': '\uFEFF{ "extends": "./config/base", /* comment */\r\n}',
      'config/base.json': `{ "compilerOptions": { "baseUrl": "..", "paths": { "@/*": ["none/*", "src/*"] }, "jsx": "React", "jsxFactory": "h" } }`,
      'src/h.ts': 'export const h = (tag, _props, text) => tag + text',
      'src/page.tsx': `import { h } from 'src/h'; export default <p>!</p>`,
      'n1.ts': `import page from '@/page.js'; console.log(page)`,
    }
    expect(await printed(files)).toEqual(['p!'])
  })

  test('extending a missing file is an error', async () => {
    const { findings } = await runIn(project({ 'tsconfig.json': '{ "extends": "./gone" }', 'n1.ts': '' }), ['n1'])
    expect(findings[0]!.summary).toMatch(/tsconfig\.json.*gone/)
  })

  test.each(['{ "extends": "./gone" }', '{ "compilerOptions": { "baseUrl": "." } }'])(
    'the content %s does not affect imports in JavaScript files',
    async (config) => {
      const files = {
        'tsconfig.json': config,
        'config/index.js': `console.log('directory')`,
        'node_modules/config/index.js': `console.log('package')`,
        'n1.js': `import 'config'`,
      }
      expect(await printed(files, 'js')).toEqual(['package'])
    },
  )

  test('CommonJS output evaluates imports in the same order and with the same interop as tsc', async () => {
    const files = {
      ...commonJs({}),
      'callable.js': `console.log('second'); module.exports = () => module.parent.filename`,
      'n1.ts': `console.log('first'); import * as call from './callable'; console.log(call(), require.main === module)`,
    }
    expect(await printed(files)).toEqual(['first', 'second', '/app/n1.ts true'])
  })

  test('top-level await works in a CommonJS project', async () => {
    const files = {
      ...commonJs({}),
      'late.ts': 'export const late = await 1',
      'count.ts': 'export let count = 0; export default () => count++',
      'n1.ts': `import { late } from './late'; import add, { count } from './count'; add(); console.log(late, count)`,
    }
    expect(await printed(files)).toEqual(['1 1'])
  })
})

test("a package's CLI runs in the project directory and can load TypeScript through ts-node/register", async () => {
  const folder = project({
    'migration.ts': `console.log(__filename as string, '.ts' in require.extensions)`,
    'node_modules/tool/package.json': '{}',
    'node_modules/tool/cli.js': `require('ts-node/register'); require(process.cwd() + '/migration')`,
  })
  const nodes = [{ id: 'n1', role: 'server', machine: () => nodeProgram(`${folder}/node_modules/tool/cli.js`) }]
  expect(output(await runIn(folder, [], { nodes }))).toEqual(['/app/migration.ts true'])
})

describe('source maps', () => {
  test.each([`throw new Error('x')`, `new URL('x')`])(
    'give the TypeScript line of the error from %s',
    async (statement) => {
      const folder = project({ 'n1.ts': `interface A {\n}\n\n\nenum B { C }\n\n\n\n${statement}` })
      const { findings } = await runIn(folder, ['n1'])
      expect(findings[0]!.thrownAt).toContain(`${folder}/n1.ts:9:`)
    },
  )

  test('map an error in compiled JavaScript to its original source', async () => {
    const folder = project({
      'n1.js': `throw new Error('x')\n//# sourceMappingURL=n1.js.map\n`,
      'n1.js.map': JSON.stringify({ version: 3, sources: ['src/main.ts'], mappings: 'AAIE' }),
    })
    expect((await runIn(folder, ['n1'], { extension: 'js' })).findings[0]!.thrownAt).toBe(`${folder}/src/main.ts:5:3`)
  })

  test("leave the frame of TypeScript's decorator helper in the built file, as Node does", async () => {
    const folder = project({
      'n1.js': `var __decorate = function () { console.log(new Error().stack) }\n__decorate()\n//# sourceMappingURL=n1.js.map\n`,
      'n1.js.map': JSON.stringify({ version: 3, sources: ['src/main.ts'], mappings: ';AAIE' }),
    })
    expect(output(await runIn(folder, ['n1'], { extension: 'js' })).join()).toMatch(
      /at __decorate \(\/app\/n1\.js:1:44\).*\/app\/src\/main\.ts:5:3/s,
    )
  })
})
