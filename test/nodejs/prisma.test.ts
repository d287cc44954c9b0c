import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { datasourceOf } from '../../nodejs/builtins/addons/prisma/datasource.ts'
import { project, runIn } from './support/programs.ts'

// .ci/extended prisma runs real clients.

test('a datasource is read past comments, and its strings may contain slashes and braces', () => {
  const schema = `// datasource old { provider = "sqlite" }
    generator client { provider = "prisma-client-js" }
    datasource main {
      // url = env("OLD")
      shadowDatabaseUrl = env("SHADOW")
      directUrl = env( "DIRECT" )
      provider = "postgres"
      url = "postgres://me:}@db/shop" // local
    }`
  expect(datasourceOf(schema)).toEqual({
    name: 'main',
    provider: 'postgresql',
    url: 'postgres://me:}@db/shop',
    urlVariable: undefined,
    directUrlVariable: 'DIRECT',
  })
})

test('a comment never changes the datasource', async () => {
  const lines = ['datasource db {', 'provider = "mysql"', 'url = env("URL")', '}']
  const comments = fc.array(fc.string(), { minLength: lines.length, maxLength: lines.length })
  await fc.assert(
    fc.property(comments, (texts) => {
      const schema = lines.map((line, index) => `${line} //${texts[index]}`).join('\n')
      expect(datasourceOf(schema)).toMatchObject({ provider: 'mysql', urlVariable: 'URL' })
    }),
  )
})

test.each([
  ['mongodb', "Prisma's native engine for mongodb can't run"],
  ['postgresql', 'Upgrade @prisma/client to 5.11 or later'],
])(
  'an engine for %s that cannot run fails the program, although its client catches the error',
  async (provider, text) => {
    const folder = project({
      'node_modules/@prisma/client/package.json': '{ "version": "5.0.0" }',
      'node_modules/@prisma/client/index.js': `// PrismaLibraryEngineCache
      exports.connect = (datamodel) => {
        const library = { exports: {} }
        process.dlopen(library, process.env.PRISMA_QUERY_ENGINE_LIBRARY)
        try { new library.exports.QueryEngine({ datamodel }) } catch {}
      }`,
      'n1.ts': `import { connect } from '@prisma/client'; connect('datasource db { provider = "${provider}" }')`,
    })
    expect(JSON.stringify((await runIn(folder, ['n1'])).findings)).toContain(text)
  },
)
