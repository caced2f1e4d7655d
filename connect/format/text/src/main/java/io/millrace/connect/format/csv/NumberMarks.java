package io.millrace.connect.format.csv;

/**
 * What stands in the numbers of a file before the fraction, and between thousands. A space means any of the spaces that
 * people and spreadsheets put there, and an apostrophe any apostrophe.
 *
 * @param thousands {@link #NONE} if nothing does
 */
record NumberMarks(char decimal, char thousands) {
    static final char NONE = 0;
    static final NumberMarks PLAIN = new NumberMarks('.', NONE);

    private static final int GROUP = 3;
    private static final String SPACES = " \u00A0\u202F\u2009";
    private static final String APOSTROPHES = "'\u2019";

    boolean isPlain() {
        return equals(PLAIN);
    }

    /**
     * The number as computers write it. Whether the rest is a number at all is left to whoever reads that.
     *
     * @throws NumberFormatException if a mark stands where none belongs
     */
    String plain(String text) {
        String number = text.strip();
        StringBuilder plain = new StringBuilder(number.length());
        boolean grouped = false;
        int digits = 0;
        int i = 0;
        for (; i < number.length(); i++) {
            char c = number.charAt(i);
            if (c >= '0' && c <= '9') {
                digits++;
            } else if (isThousands(c)) {
                check(digits > 0 && (grouped ? digits == GROUP : digits <= GROUP), text);
                grouped = true;
                digits = 0;
                continue;
            } else if (i > 0 || c != '-') {
                break;
            }
            plain.append(c);
        }
        check(!grouped || digits == GROUP, text);
        if (i < number.length() && number.charAt(i) == decimal) {
            plain.append('.');
            i++;
        } else if (decimal != '.') {
            check(i == number.length() || number.charAt(i) != '.', text);
        }
        return plain.append(number, i, number.length()).toString();
    }

    private boolean isThousands(char c) {
        return thousands != NONE && (c == thousands || isOneOf(SPACES, c) || isOneOf(APOSTROPHES, c));
    }

    private boolean isOneOf(String alike, char c) {
        return alike.indexOf(thousands) >= 0 && alike.indexOf(c) >= 0;
    }

    private static void check(boolean holds, String text) {
        if (!holds) {
            throw new NumberFormatException(text);
        }
    }
}
