import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { packageRoot } from '../../runtime/installation/version.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'

/** The size of a default `simulationTest`, and the smallest with which `petrel run` makes all passes. */
const SWEEP_RUNS = 100

export interface Measurement {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
  readonly cpuSeconds: number
}

export interface BugSearch {
  readonly isFound: boolean
  readonly cpuSeconds: number
}

/** A temporary copy of `project/` in which a build of Petrel is installed, so that it is measured as users run it. */
export class UserProject {
  private readonly folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))

  constructor(petrelRoot: string = packageRoot()) {
    cpSync(join(packageRoot(), 'bench', 'async', 'project'), this.folder, { recursive: true })
    writeFileSync(join(this.folder, 'package.json'), '{ "type": "module" }')
    this.install('petrel', petrelRoot)
  }

  install(name: string, source: string): void {
    const target = join(this.folder, 'node_modules', name)
    mkdirSync(dirname(target), { recursive: true })
    symlinkSync(source, target, 'junction')
  }

  listSystems(): readonly string[] {
    return JSON.parse(this.runScript(['list.mjs']).stdout) as readonly string[]
  }

  /** Runs `petrel run` until it has printed the shrunk report, or has passed. */
  searchBug(system: string): BugSearch {
    const command = ['node_modules/petrel/bin/petrel.js', 'run', '--bail', '--jobs', '1', '--runs', `${SWEEP_RUNS}`]
    const { status, cpuSeconds } = this.measure(command, { SYSTEM: system })
    return { isFound: status === ExitCode.violated, cpuSeconds }
  }

  /** Throws if the script fails. */
  runScript(words: readonly string[]): Measurement {
    const measurement = this.measure(words)
    if (measurement.status !== 0) throw new Error(`${words.join(' ')} failed: ${measurement.stderr}`)
    return measurement
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  private measure(words: readonly string[], variables: NodeJS.ProcessEnv = {}): Measurement {
    const { status, stdout, stderr, output } = spawnSync(process.execPath, ['-r', './report-usage.cjs', ...words], {
      cwd: this.folder,
      env: { ...process.env, ...variables },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      encoding: 'utf8',
    })
    if (!output[3]) throw new Error(`${words.join(' ')} was killed: ${stderr}`)
    const { userCPUTime, systemCPUTime } = JSON.parse(output[3]) as NodeJS.ResourceUsage
    return { status, stdout, stderr, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6 }
  }
}
