package io.tamada.testkit.internal;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/// Feeds a parser with damaged copies of a valid input. It must accept each, or reject it with its
/// own kind of exception and a message, and it must not allocate much.
///
/// The damage is the same in every run. The system property `mutations.seed` chooses other damage,
/// and `mutations.factor` multiplies the number of inputs.
public final class Mutations {

    private static final long MAX_ALLOCATED_BYTES = 32L << 20;
    private static final int MAX_CHANGES = 3;
    private static final int MAX_SPAN = 16;
    private static final int[] LENGTHS = {
        0, -1, 255, 65_536, 1 << 26, Integer.MAX_VALUE, Integer.MIN_VALUE
    };
    private static final List<String> TOKENS =
            List.of(
                    "-",
                    "0",
                    "99999999999999999999",
                    "1e999",
                    "null",
                    "\"",
                    "[",
                    "{}",
                    ",",
                    ":",
                    "\r\n",
                    " ");

    private Mutations() {}

    /// The code under test.
    @FunctionalInterface
    public interface Parser {
        /// Parses the input, and may assert what it got.
        void parse(byte[] input) throws Exception;
    }

    /// Checks that the parser accepts the sample, and then tries `count` damaged copies.
    ///
    /// @param rejection what the parser throws for bad input
    /// @throws AssertionError with the seed and the input, when it does anything else
    public static void check(
            byte[] sample, int count, Class<? extends Exception> rejection, Parser parser)
            throws Exception {
        parser.parse(sample);
        long seed = Long.getLong("mutations.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < count * Integer.getInteger("mutations.factor", 1); i++) {
            byte[] input = sample;
            for (int changes = 1 + random.nextInt(MAX_CHANGES); changes > 0; changes--) {
                input = mutated(input, random);
            }
            try {
                attempt(input, rejection, parser);
            } catch (Exception | AssertionError | VirtualMachineError e) {
                throw new AssertionError(
                        "%s with seed %d, input %d: %s"
                                .formatted(e, seed, i, HexFormat.of().formatHex(input)),
                        e);
            }
        }
    }

    private static void attempt(byte[] input, Class<? extends Exception> rejection, Parser parser)
            throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try {
            parser.parse(input);
        } catch (Exception e) {
            String message = e.getMessage();
            if (!rejection.isInstance(e) || message == null || message.isBlank()) {
                throw e;
            }
        }
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        if (allocated > MAX_ALLOCATED_BYTES) {
            throw new AssertionError(allocated + " bytes were allocated");
        }
    }

    private static byte[] mutated(byte[] input, Random random) {
        if (input.length == 0) {
            return input;
        }
        int from = random.nextInt(input.length);
        int to = Math.min(input.length, from + 1 + random.nextInt(MAX_SPAN));
        return switch (random.nextInt(7)) {
            case 0 ->
                    replaced(
                            input,
                            from,
                            from + 1,
                            new byte[] {(byte) (input[from] ^ (1 << random.nextInt(8)))});
            case 1 -> replaced(input, from, from + 1, new byte[] {(byte) random.nextInt()});
            case 2 -> Arrays.copyOf(input, from);
            case 3 -> replaced(input, from, to, new byte[0]);
            case 4 -> replaced(input, from, from, Arrays.copyOfRange(input, from, to));
            case 5 ->
                    replaced(
                            input,
                            from,
                            Math.min(input.length, from + Integer.BYTES),
                            ByteBuffer.allocate(Integer.BYTES)
                                    .putInt(LENGTHS[random.nextInt(LENGTHS.length)])
                                    .array());
            default ->
                    replaced(
                            input,
                            from,
                            from,
                            TOKENS.get(random.nextInt(TOKENS.size()))
                                    .getBytes(StandardCharsets.US_ASCII));
        };
    }

    private static byte[] replaced(byte[] input, int from, int to, byte[] replacement) {
        return ByteBuffer.allocate(input.length - (to - from) + replacement.length)
                .put(input, 0, from)
                .put(replacement)
                .put(input, to, input.length - to)
                .array();
    }
}
