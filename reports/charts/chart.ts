/** A data point, with the minimum and maximum of the samples that it summarizes. */
export interface ChartPoint {
  readonly x: number
  readonly y: number
  readonly range?: readonly [least: number, most: number]
}

export interface ChartSeries {
  readonly name: string
  /** In the order of x. */
  readonly points: readonly ChartPoint[]
  /** True for a reference line rather than a measurement. */
  readonly isReference: boolean
}

export interface ChartAxis {
  readonly label: string
  readonly scale: 'linear' | 'logarithmic'
}

/** A line chart with one or more series. */
export interface Chart {
  readonly title: string
  /** A description of what is shown and how it was measured. */
  readonly about: string
  readonly x: ChartAxis
  readonly y: ChartAxis
  readonly series: readonly ChartSeries[]
}
