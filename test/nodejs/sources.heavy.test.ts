import { generateKeyPairSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runInline } from './support/inline-client.ts'
import { output, project, run, runIn } from './support/programs.ts'

const SOURCES = new URL('apps/sources.mjs', import.meta.url)
const { RANDOM, RANDOM_IN_PROGRAMS, CLOCKS, valuesOf } = await import(SOURCES.href)

test('Node accepts all the arguments that are tried here', async () => {
  expect(Object.keys(await valuesOf(RANDOM, CLOCKS))).toEqual(Object.keys({ ...RANDOM, ...CLOCKS }))
})

test('the seed decides every random value and every time of a program', async () => {
  const folder = project({
    'n1.mjs': `${readFileSync(SOURCES, 'utf8')}
      const values = await valuesOf(RANDOM, RANDOM_IN_PROGRAMS, CLOCKS, CLOCKS_IN_PROGRAMS)
      for (const entry of Object.entries(values)) console.log(JSON.stringify(entry))`,
  })
  const valuesAt = async (seed: number): Promise<Record<string, string>> => {
    const world = await runIn(folder, ['n1'], { seed, extension: 'mjs' })
    expect([...world.findings, ...world.node('n1').notices]).toEqual([])
    return Object.fromEntries(output(world).map((line) => JSON.parse(line)))
  }
  const [first, again, other] = [await valuesAt(1), await valuesAt(1), await valuesAt(2)]
  expect(again).toEqual(first)
  expect(Object.keys({ ...RANDOM, ...RANDOM_IN_PROGRAMS }).filter((name) => first[name] === other[name])).toEqual([])
})

test('the seed decides them in an inline client too', async () => {
  const values: unknown[] = []
  const work = async (): Promise<number> => values.push(await valuesOf(RANDOM, CLOCKS))
  for (let runs = 0; runs < 2; runs++) expect((await runInline(work)).history).toMatchObject([{ outcome: 'ok' }])
  expect(values[1]).toEqual(values[0])
})

test.each([
  ['a Diffie-Hellman key', "crypto.getDiffieHellman('modp2').generateKeys()"],
  ['URL.createObjectURL', 'URL.createObjectURL(new Blob([]))'],
  [
    'the salt of an encrypted private key',
    "crypto.generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'a' })",
  ],
  ['a signature with secp256k1', "crypto.sign('sha256', Buffer.of(1), process.env.KEY)"],
])('real random numbers for %s are reported', async (what, code) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'secp256k1' })
  const env = { KEY: String(privateKey.export({ type: 'pkcs8', format: 'pem' })) }
  const world = await run({ n1: `import crypto from 'node:crypto'\n${code}` }, { options: { env } })
  expect([...world.node('n1').notices]).toEqual([expect.stringContaining(`real random numbers for ${what}`)])
})
