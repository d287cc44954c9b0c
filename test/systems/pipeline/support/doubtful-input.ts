/** Input for which a pipeline could answer wrongly, with the option that decides each case. */
export type Files = Readonly<Record<string, string>>

export const SALES_HEADER = 'transaction_id,store_id,user_id,final_amount,created_at\n'
const NOON = '2024-03-01 12:00:00'

export function sale(id: number, amount = '10', time = NOON): string {
  return `t${id},1,1,${amount},${time}\n`
}

export function sales(count: number, amountOf: (id: number) => string = () => '10'): string {
  return SALES_HEADER + Array.from({ length: count }, (_, id) => sale(id, amountOf(id))).join('')
}

export function shop(files: Files): Files {
  return {
    'stores.csv': 'store_id,store_name\n1,North\n',
    'users.csv': 'user_id,birthdate\n1,1990-01-01\n',
    'menu_items.csv': 'item_id,item_name\n1,Tea\n',
    'transaction_items.csv': 'item_id,quantity,subtotal,created_at\n',
    ...files,
  }
}

export const TRIPS_HEADER = 'start_date,start_station_code,end_station_code,duration_sec,yearid\n'

/** It rains on 2 June only. */
export function city(name: string, files: Files = {}): Files {
  const tables = {
    'weather.csv': 'date,prectot\n2016-06-01,0\n2016-06-02,50\n2016-06-03,0\n',
    'stations.csv': 'code,name,latitude,longitude,yearid\n1,A,45.5,-73.5,2016\n',
    'trips.csv': `${TRIPS_HEADER}2016-06-01 10:00:00,1,1,100,2016\n2016-06-02 10:00:00,1,1,900,2016\n`,
    ...files,
  }
  return Object.fromEntries(Object.entries(tables).map(([file, text]) => [`${name}/${file}`, text]))
}

export interface Doubt {
  readonly cause: string
  readonly system: 'coffee-shop' | 'bike-rides'
  readonly files: Files
  readonly message: RegExp
  readonly option: string
  /** A file of the results, and its last line once the option is passed. */
  readonly answer: readonly [file: string, line: string]
}

export const DOUBTS: readonly Doubt[] = [
  {
    cause: 'rejected rows',
    system: 'coffee-shop',
    files: shop({ 'transactions.csv': sales(10, (id) => (id === 0 ? '10' : '$10.00')) }),
    message: /line 3 \("\$10\.00"\): final_amount is not a valid amount\. .* 9 of 10, .* --max-rejected 90 /,
    option: '--max-rejected=90',
    answer: ['query_3.csv', '2024-H1,North,10.0'],
  },
  {
    cause: 'identical files',
    system: 'coffee-shop',
    files: shop({ 'transactions/march.csv': sales(10), 'transactions/march (1).csv': sales(10) }),
    message: /march \(1\)\.csv and .*march\.csv have identical rows\. .* --allow-identical-files/,
    option: '--allow-identical-files',
    answer: ['query_3.csv', '2024-H1,North,200.0'],
  },
  {
    cause: 'two time zones',
    system: 'coffee-shop',
    files: shop({
      'transactions.csv':
        SALES_HEADER + sale(1, '50', '2024-07-01T07:00:00+08:00') + sale(2, '50', '2024-06-30T23:00:00Z'),
    }),
    message: /line 3: “2024-06-30T23:00:00Z” is not in the time zone of “2024-07-01T07:00:00\+08:00” .* --time-zone /,
    option: '--time-zone=Asia/Kuala_Lumpur',
    answer: ['query_3.csv', '2024-H2,North,100.0'],
  },
  {
    cause: 'weather from another source',
    system: 'bike-rides',
    files: city('montreal'),
    message: /weather\.csv is not a file of the public data set, .* --weather-same-day .* --weather-next-day /,
    option: '--weather-same-day',
    answer: ['rain_duration.csv', '2016-06-02,900.0'],
  },
]
