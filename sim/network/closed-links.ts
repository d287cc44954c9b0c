/** A row-major matrix that counts the active partitions on each directed link. */
export class ClosedLinks {
  private counts = new Int16Array(64)
  private stride = 8
  private total = 0

  /** Whether any partition blocks the link. */
  has(from: number, to: number): boolean {
    return this.total > 0 && from < this.stride && to < this.stride && this.counts[from * this.stride + to]! > 0
  }

  /** Adds (1) or removes (−1) one partition on the link. */
  close(from: number, to: number, by: 1 | -1): void {
    while (Math.max(from, to) >= this.stride) this.widen()
    this.counts[from * this.stride + to]! += by
    this.total += by
  }

  private widen(): void {
    const stride = this.stride * 2
    const counts = new Int16Array(stride * stride)
    for (let row = 0; row < this.stride; row++) {
      counts.set(this.counts.subarray(row * this.stride, (row + 1) * this.stride), row * stride)
    }
    this.counts = counts
    this.stride = stride
  }
}
