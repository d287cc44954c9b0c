import type { Viewer } from './viewer.ts'

/** The reading time per character, and the minimum per page. */
const TICKS_PER_CHARACTER = 0.8
const MIN_TICKS = 30

/** Plays a lesson by itself, slowly enough to be read. */
export class AutoPlay {
  private readonly viewer: Viewer
  private read = 0

  constructor(viewer: Viewer) {
    this.viewer = viewer
  }

  tick(): boolean {
    const { viewer } = this
    const { teaching } = viewer
    if (viewer.tick() || teaching === undefined || teaching.isOver) return true
    if (++this.read < MIN_TICKS + TICKS_PER_CHARACTER * teaching.story.join('').length) return false
    this.read = 0
    return viewer.press(teaching.rightKey)
  }
}
