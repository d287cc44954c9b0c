import type { Shutdown } from '../../engine/driver.ts'
import { LOSSES } from '../losses.ts'
import { textsOf } from './resp.ts'
import type { Scratch } from './scratch.ts'
import { LOAD, SAVE } from './scripts.ts'

/** Redis's default: pairs of seconds and changes. */
const SAVE_POINTS = '3600 1 300 100 60 10000'
const SECOND_US = 1_000_000

/** A model of what Redis has on disk, since the real server is never restarted. A command or a script counts as one change. */
export class Durability {
  changes = 0
  private readonly scratch: Scratch
  private saved: readonly string[] = []
  private savedUs: number

  constructor(scratch: Scratch, nowUs: number) {
    this.scratch = scratch
    this.savedUs = nowUs
  }

  /** Called before each request. */
  async saveIfDue(nowUs: number): Promise<void> {
    const { persistence, settings } = this.scratch.options
    if (persistence === 'everysec' && Math.floor(nowUs / SECOND_US) > Math.floor(this.savedUs / SECOND_US))
      await this.save(nowUs)
    if (persistence !== 'rdb') return
    for (const [, seconds, changes] of (settings['save'] ?? SAVE_POINTS).matchAll(/(\d+) +(\d+)/g))
      if (this.changes >= Number(changes) && nowUs - this.savedUs > Number(seconds) * SECOND_US) await this.save(nowUs)
  }

  /** Returns a description of what is lost. */
  async restart(how: Shutdown, nowUs: number): Promise<string | undefined> {
    await this.saveIfDue(nowUs)
    const lost = this.lostBy(how)
    if (lost !== undefined) await this.load()
    if (this.scratch.options.persistence !== 'always') await this.save(nowUs)
    return lost
  }

  /** Replaces the data with what was last saved. */
  async load(): Promise<void> {
    await this.scratch.evaluate(LOAD, [this.scratch.owner, ...this.saved])
    this.changes = 0
  }

  private lostBy(how: Shutdown): string | undefined {
    const { persistence } = this.scratch.options
    if (persistence === 'none') return LOSSES.none
    if (persistence === 'rdb' && how !== 'graceful') return LOSSES.rdb
    return persistence === 'everysec' && how === 'power-loss' && this.changes > 0 ? LOSSES.everysec : undefined
  }

  private async save(nowUs: number): Promise<void> {
    if (this.changes > 0) this.saved = textsOf(await this.scratch.evaluate(SAVE))
    this.savedUs = nowUs
    this.changes = 0
  }
}
