package io.millrace.expression.regexp;

/** With which characters a pattern can go on from one of its instructions. */
final class Following {
    private final Instruction[] instructions;
    private final boolean[] seen;
    private CharacterSet characters = CharacterSet.NONE;
    private boolean dependsOnPlace;

    private Following(Instruction[] instructions) {
        this.instructions = instructions;
        this.seen = new boolean[instructions.length];
    }

    static Following of(Instruction[] instructions, int from) {
        Following following = new Following(instructions);
        following.add(from);
        return following;
    }

    CharacterSet characters() {
        return characters;
    }

    /**
     * Whether what follows fails before any character of a set, or matches before every one. Then a repetition of the set need
     * not give back what it has.
     */
    boolean cannotStartWith(CharacterSet set) {
        return !dependsOnPlace && set.isApartFrom(characters);
    }

    private void add(int from) {
        for (int i = from; !seen[i]; i++) {
            seen[i] = true;
            Instruction instruction = instructions[i];
            switch (instruction.operation()) {
                case Instruction.GROUP -> {}
                case Instruction.JUMP -> i = instruction.target() - 1;
                case Instruction.CHOICE, Instruction.LATE_CHOICE -> add(instruction.target());
                case Instruction.START, Instruction.WORD_BOUNDARY -> dependsOnPlace = true;
                case Instruction.END -> characters = characters.or(CharacterSet.LINE_ENDS);
                case Instruction.MATCH -> {
                    return;
                }
                default -> {
                    characters = characters.or(instruction.set());
                    if (instruction.operation() == Instruction.CHARACTER
                            || instruction.operation() == Instruction.LITERAL
                            || instruction.least() > 0) {
                        return;
                    }
                }
            }
        }
    }
}
