import { io } from 'socket.io-client'
const socket = io('http://server:3000', { transports: ['websocket'], reconnectionDelay: 200 })
socket
  .on('connect', () => console.log(socket.recovered ? 'recovered' : 'new session'))
  .on('hello', () => console.log('ready'))
  .on('n', (n, offset) => console.log('event', n, offset))
