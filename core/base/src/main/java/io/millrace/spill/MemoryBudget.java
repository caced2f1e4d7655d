package io.millrace.spill;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The heap that all operator state and all served rows of a process share. Each owner reports what it holds. When the sum exceeds the
 * budget, the largest owners are asked to move data to disk, so that a small one is never affected by a large one. Thread-safe.
 */
public final class MemoryBudget {
    /** The system property that sets the budget, such as {@code 2g}. */
    public static final String PROPERTY = "millrace.memory-budget";

    /** What the broker, the planner and buffers need beside the budget, apart from a share of the rest. */
    private static final long RESERVED_BYTES = 128L << 20;

    /** Every owner may cache this fraction of the budget, whatever others hold, or a smaller one so that all together have a quarter. */
    private static final int MIN_SHARE_DIVISOR = 32;

    /** The rows that wait within epochs may take this fraction of the budget. */
    private static final int WAITING_ROWS_DIVISOR = 8;

    /** How many times more an owner may hold while it is {@linkplain Account#setLoading loading}. */
    private static final int LOADING_WEIGHT = 32;

    /** Loads make room for owners that are late to spill once these exceed the budget by this fraction. */
    private static final int TOLERANCE_DIVISOR = 8;

    private static final Pattern SIZE = Pattern.compile("(\\d{1,12})\\s*([kmg]?)b?");

    private static @Nullable MemoryBudget process;

    private final long limitBytes;
    private final Set<Account> accounts = new LinkedHashSet<>();
    private final MemoryPool waitingRows;
    private final LongSupplier inFlightBytes;
    private long totalBytes;
    private volatile long minShareBytes;

    /** Owners that hold more than this have to move data to disk. */
    private volatile long levelBytes = Long.MAX_VALUE;

    /** What all owners together hold beyond the budget and its tolerance. */
    private volatile long overdraftBytes;

    /** What kind of thing holds memory. */
    public enum Kind {
        PIPELINE,
        TABLE
    }

    /** @param part an operator of the pipeline, or a part of the table */
    public record Owner(Kind kind, String name, String part) {}

    /** @param pinnedBytes the part of {@code memoryBytes} that cannot move to disk */
    public record Usage(Owner owner, long memoryBytes, long pinnedBytes, long diskBytes) {}

    public MemoryBudget(long limitBytes) {
        this(limitBytes, () -> 0);
    }

    /** @param inFlightBytes what else counts in it; state makes room for that, up to half of the budget */
    MemoryBudget(long limitBytes, LongSupplier inFlightBytes) {
        this.inFlightBytes = inFlightBytes;
        this.limitBytes = limitBytes;
        this.waitingRows = new MemoryPool(limitBytes / WAITING_ROWS_DIVISOR);
    }

    /** The budget of this process: {@link #PROPERTY}, or else what fits the heap. */
    public static synchronized MemoryBudget ofProcess() {
        MemoryBudget budget = process;
        if (budget == null) {
            String setting = System.getProperty(PROPERTY);
            budget = new MemoryBudget(
                    setting == null ? defaultLimit(tenuredBytes()) : parse(setting), MemoryPool::bytesOfProcess);
            process = budget;
        }
        return budget;
    }

    /** The part of the heap in which long-lived objects fit. */
    private static long tenuredBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .map(MemoryPoolMXBean::getUsage)
                .mapToLong(usage -> usage.getMax())
                .filter(max -> max > 0)
                .max()
                .orElse(Runtime.getRuntime().maxMemory());
    }

    static long defaultLimit(long tenuredBytes) {
        return Math.max(tenuredBytes / 5, (tenuredBytes - RESERVED_BYTES) / 5 * 3);
    }

    static long parse(String setting) {
        Matcher size = SIZE.matcher(setting.strip().toLowerCase(Locale.ROOT));
        if (size.matches()) {
            int shift = size.group(2).isEmpty() ? 0 : 10 * ("kmg".indexOf(size.group(2)) + 1);
            long number = Long.parseLong(size.group(1));
            if (number > 0 && number <= Runtime.getRuntime().maxMemory() >> shift) {
                return number << shift;
            }
        }
        throw new MillraceException(
                ErrorCode.OPTION,
                PROPERTY + " is '" + setting + "', which is not a size that fits the heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20) + " MB",
                "Write it like 512m or 4g, or enlarge the heap with -Xmx.",
                null);
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** For the rows between the operators of all running epochs. */
    public MemoryPool waitingRows() {
        return waitingRows;
    }

    /** @param onPressure called on any thread when the owner should look at {@link Account#allowedBytes}; it must not block */
    public synchronized Account open(Owner owner, Runnable onPressure) {
        Account account = new Account(owner, onPressure);
        accounts.add(account);
        return account;
    }

    /** Whether the owners that are {@linkplain Account#setLoading loading} hold most of it. */
    public synchronized boolean isFilledByLoads() {
        return accounts.stream()
                        .filter(account -> account.weight == LOADING_WEIGHT)
                        .mapToLong(account -> account.usage.memoryBytes())
                        .sum()
                > limitBytes / 2;
    }

    public synchronized boolean isAnyPipelineLoading() {
        for (Account account : accounts) {
            if (account.weight == LOADING_WEIGHT && account.usage.owner().kind() == Kind.PIPELINE) {
                return true;
            }
        }
        return false;
    }

    /** What each owner reported last. Two versions of a pipeline have the same owners. */
    public synchronized List<Usage> usage() {
        return accounts.stream().map(account -> account.usage).toList();
    }

    private void update(Account account, Usage usage) {
        List<Account> pressed = new ArrayList<>();
        synchronized (this) {
            if (!accounts.contains(account)) {
                return;
            }
            totalBytes += usage.memoryBytes() - account.usage.memoryBytes();
            account.usage = usage;
            minShareBytes = limitBytes / Math.max(MIN_SHARE_DIVISOR, 4 * accounts.size());
            long available = limitBytes - Math.min(limitBytes / 2, inFlightBytes.getAsLong() + waitingRows.usedBytes());
            overdraftBytes = Math.max(0, totalBytes - available - limitBytes / TOLERANCE_DIVISOR);
            levelBytes = totalBytes <= available ? Long.MAX_VALUE : level(available);
            if (levelBytes != Long.MAX_VALUE) {
                accounts.stream()
                        .filter(other -> other != account && other.usage.memoryBytes() > other.allowedBytes())
                        .forEach(pressed::add);
            }
        }
        pressed.forEach(other -> other.onPressure.run());
    }

    /** The highest cap on what one owner holds with which all fit the budget. */
    private long level(long availableBytes) {
        long low = 0;
        long high = limitBytes;
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            long sum = 0;
            for (Account account : accounts) {
                sum += Math.max(
                        account.usage.pinnedBytes(), Math.min(account.usage.memoryBytes(), middle * account.weight));
            }
            if (sum <= availableBytes) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** One owner's part of the budget. */
    public final class Account implements AutoCloseable {
        private final Runnable onPressure;
        private volatile Usage usage;
        private volatile int weight = 1;

        private Account(Owner owner, Runnable onPressure) {
            this.onPressure = onPressure;
            this.usage = new Usage(owner, 0, 0, 0);
        }

        public void report(long memoryBytes, long pinnedBytes, long diskBytes) {
            Usage now = new Usage(usage.owner(), memoryBytes, pinnedBytes, diskBytes);
            if (!now.equals(usage)) {
                update(this, now);
            }
        }

        /** A load reads its state all over, while most other state is at rest. So the others spill first. */
        public void setLoading(boolean isLoading) {
            if (isLoading != (weight == LOADING_WEIGHT)) {
                weight = isLoading ? LOADING_WEIGHT : 1;
                update(this, usage);
            }
        }

        /**
         * How much the owner may hold; {@link Long#MAX_VALUE} while everything fits. A load only gets memory that others have really freed: a pipeline that
         * waits for its sink, or a table behind another one's checkpoint, can take minutes to spill.
         */
        public long allowedBytes() {
            long level = levelBytes;
            if (level == Long.MAX_VALUE) {
                return level;
            }
            Usage own = usage;
            long share = level * weight;
            long overdraft = overdraftBytes;
            if (overdraft > 0 && weight == LOADING_WEIGHT) {
                share = Math.min(share, Math.max(own.memoryBytes() - overdraft, limitBytes / MIN_SHARE_DIVISOR));
            }
            return Math.max(share, own.pinnedBytes() + minShareBytes);
        }

        @Override
        public void close() {
            report(0, 0, 0);
            synchronized (MemoryBudget.this) {
                accounts.remove(this);
            }
        }
    }
}
