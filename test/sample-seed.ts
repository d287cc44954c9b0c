import { spawnSync } from './support/child-process.ts'

/** Chooses the seed of `sample` from the commit, so that every case gets its turn. Without git, the seed is 0. */
export default function chooseSampleSeed(): void {
  if (process.env['PETREL_TEST_SAMPLE'] !== undefined) return
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' })
  const seed = status === 0 ? Number.parseInt(stdout.slice(0, 6), 16) : 0
  process.env['PETREL_TEST_SAMPLE'] = String(seed)
  console.log(`Sampled cases: PETREL_TEST_SAMPLE=${seed}`)
}
