import { expect, test } from 'vitest'
import { output, projectWithPackages, runIn } from './support/programs.ts'

const logging = async (transport: string, rest: string) =>
  await runIn(
    projectWithPackages({
      'n1.ts': `
        import fs from 'node:fs'
        import { setTimeout as sleep } from 'node:timers/promises'
        import pino from 'pino'
        const log = pino({ base: null, timestamp: false, messageKey: 'text', transport: ${transport} })
        ${rest}`,
      'shout.js': `
        import build from 'pino-abstract-transport'
        export default () => build(async (lines) => {
          for await (const line of lines) console.log(line[lines.messageKey].toUpperCase())
        }, { expectPinoConfig: true })`,
      'broken.js': `export default () => { throw new Error('no sink') }`,
    }),
    ['n1'],
  )

test('each pino target receives only its log levels, and log files go to the simulated disk', async () => {
  const world = await logging(
    `{ targets: [{ target: './shout.js' }, { target: 'pino/file', level: 'error', options: { destination: 'log' } }] }`,
    `log.info('a'); log.error('b'); await sleep(100); console.log(fs.readFileSync('log', 'utf8'))`,
  )
  expect(world.findings).toEqual([])
  expect(output(world)).toEqual(['A', 'B', '{"level":50,"text":"b"}'])
})

test.each(['', 'await sleep(100)'])('lines logged just before process.exit are not lost: %s', async (wait) => {
  const world = await logging(`{ target: 'pino/file' }`, `${wait}; log.info('a'); log.info('b'); process.exit(0)`)
  expect(output(world)).toEqual(['{"level":30,"text":"a"}', '{"level":30,"text":"b"}'])
})

test('an error in a transport fails the run', async () => {
  expect((await logging(`{ target: './broken.js' }`, '')).findings).toMatchObject([{ summary: 'Error: no sink' }])
})

test('a fatal error that is logged just before process.exit is printed', async () => {
  const world = await logging('undefined', `log.fatal('no key'); process.exit(1)`)
  expect(output(world)).toContain('{"level":60,"text":"no key"}')
})
