-- The workload oltp_write_only of sysbench, for a server that fails over. After any error, a thread opens a new
-- connection and prepares its statements again. The option --mysql-ignore-errors cannot be used instead, because
-- sysbench 1.0.20 crashes when its driver reconnects through MariaDB's client library.

require("oltp_write_only")

local RETRY_MICROSECONDS = 10000

local ffi = require("ffi")
ffi.cdef("int usleep(unsigned int microseconds);")

local transaction = event

-- thread_init() stores the connection in the global variable `con`.
local function reconnect()
   con:disconnect()
   return pcall(thread_init)
end

function event()
   while not pcall(transaction) do
      while not reconnect() do ffi.C.usleep(RETRY_MICROSECONDS) end
   end
end
